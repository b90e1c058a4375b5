package meridian.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.testkit.History.Completion;
import meridian.testkit.History.Operation;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;
import meridian.testkit.Linearizability.Verdict;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class LinearizabilityTest {
    private static final KeyValueModel MODEL = new KeyValueModel();
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Input GET = new Input.Get(KEY);
    private static final Output CHANGED = new Output.Changed(true);

    private final History<Input, Output> history = new History<>();

    @Test
    void an_empty_history_is_linearizable() {
        assertThat(verdict()).isEqualTo(new Verdict.Linearizable());
    }

    @Test
    void a_read_sees_the_write_that_ended_before() {
        history.invoke("a", put("1")).responded(CHANGED);
        history.invoke("b", GET).responded(value("1"));
        assertThat(verdict()).isEqualTo(new Verdict.Linearizable());
    }

    @Test
    void a_stale_read_is_detected() {
        history.invoke("a", put("1")).responded(CHANGED);
        history.invoke("a", put("2")).responded(CHANGED);
        history.invoke("b", GET).responded(value("1"));
        assertThat(verdict())
                .isInstanceOfSatisfying(
                        Verdict.Violation.class,
                        it -> assertThat(it.furthest())
                                .contains("then none of:")
                                .contains("b 4..5 Get[key=key]"));
    }

    @Test
    void a_read_may_see_a_concurrent_write() {
        var write = history.invoke("a", put("1"));
        history.invoke("b", GET).responded(value("1"));
        write.responded(CHANGED);
        assertThat(verdict()).isEqualTo(new Verdict.Linearizable());
    }

    @Test
    void two_reads_may_not_see_a_write_come_and_go() {
        var write = history.invoke("a", put("1"));
        history.invoke("b", GET).responded(value("1"));
        history.invoke("b", GET).responded(new Output.Value(Optional.empty()));
        write.responded(CHANGED);
        assertThat(verdict()).isInstanceOf(Verdict.Violation.class);
    }

    @Test
    void an_unknown_write_may_take_effect_much_later_or_never() {
        history.invoke("a", put("1"));
        history.invoke("b", GET).responded(new Output.Value(Optional.empty()));
        assertThat(verdict()).isEqualTo(new Verdict.Linearizable());
        history.invoke("b", GET).responded(value("1"));
        assertThat(verdict()).isEqualTo(new Verdict.Linearizable());
        history.invoke("b", GET).responded(new Output.Value(Optional.empty()));
        assertThat(verdict()).isInstanceOf(Verdict.Violation.class);
    }

    @Test
    void a_write_that_never_happened_must_not_be_seen() {
        history.invoke("a", put("1")).neverHappened();
        history.invoke("b", GET).responded(value("1"));
        assertThat(verdict()).isInstanceOf(Verdict.Violation.class);
    }

    @Test
    void only_one_of_two_swaps_can_win() {
        history.invoke("a", put("1")).responded(CHANGED);
        var one = history.invoke("a", new Input.CompareAndSet(KEY, Bytes.utf8("1"), Bytes.utf8("2")));
        var other = history.invoke("b", new Input.CompareAndSet(KEY, Bytes.utf8("1"), Bytes.utf8("3")));
        one.responded(CHANGED);
        other.responded(CHANGED);
        assertThat(verdict()).isInstanceOf(Verdict.Violation.class);
    }

    @Test
    void giving_up_is_no_success() {
        for (int i = 0; i < 12; i++) {
            history.invoke("client " + i, put(Integer.toString(i)));
        }
        history.invoke("reader", GET).responded(value("no such value"));
        assertThat(Linearizability.check(MODEL, history.operations(), 10)).isEqualTo(new Verdict.GaveUp(10));
    }

    /** The order of the two writes shows only after all the reads, as after an outage. */
    @Test
    void unanswered_reads_do_not_slow_the_search() {
        var first = history.invoke("a", put("1"));
        history.invoke("b", put("2")).responded(CHANGED);
        first.responded(CHANGED);
        for (int i = 0; i < 40; i++) {
            history.invoke("lost" + i, GET);
        }
        history.invoke("c", GET).responded(value("1"));
        assertThat(Linearizability.check(MODEL, history.operations(), 1_000)).isEqualTo(new Verdict.Linearizable());
    }

    @Test
    void unknown_writes_are_not_linearized_before_they_are_needed() {
        for (int i = 0; i < 14; i++) {
            history.invoke("lost" + i, put("lost" + i));
        }
        for (int i = 0; i < 20; i++) {
            history.invoke("a", put("" + i)).responded(CHANGED);
        }
        history.invoke("b", GET).responded(value("lost5"));
        history.invoke("a", put("20")).responded(CHANGED);
        history.invoke("b", GET).responded(value("lost3"));
        assertThat(Linearizability.check(MODEL, history.operations(), 5_000)).isEqualTo(new Verdict.Linearizable());
    }

    @Test
    void each_key_is_checked_separately() {
        for (String key : List.of("x", "y")) {
            history.invoke("a", new Input.Put(Bytes.utf8(key), Bytes.utf8("1"))).responded(CHANGED);
        }
        Linearizability.requireByKey(MODEL, history.operations(), Input::key);
        history.invoke("a", new Input.Get(Bytes.utf8("y"))).responded(value("0"));
        assertThatThrownBy(() -> Linearizability.requireByKey(MODEL, history.operations(), Input::key))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("the history of y is not linearizable");
    }

    @Test
    void the_search_agrees_with_trying_every_order() {
        SeededRandomness randomness = new SeededRandomness(1);
        int violations = 0;
        for (int i = 0; i < 6_000; i++) {
            List<Operation<Input, Output>> operations = randomHistory(randomness);
            boolean right = triesEveryOrder(operations);
            violations += right ? 0 : 1;
            assertThat(Linearizability.check(MODEL, operations) instanceof Verdict.Linearizable)
                    .as("history %d: %s", i, operations)
                    .isEqualTo(right);
        }
        assertThat(violations).isBetween(1_000, 5_000);
    }

    /** A random number per call, so that every run uses the same hints. */
    @Test
    void an_order_hint_does_not_change_the_verdict() {
        SeededRandomness randomness = new SeededRandomness(3);
        for (int i = 0; i < 2_000; i++) {
            List<Operation<Input, Output>> operations = randomHistory(randomness);
            long salt = randomness.nextLong();
            Comparator<Operation<Input, Output>> idea =
                    Comparator.comparingLong(it -> new SeededRandomness(salt + it.number()).nextLong());
            ThrowingCallable check = () -> Linearizability.requireByKey(MODEL, operations, Input::key, idea);
            if (triesEveryOrder(operations)) {
                assertThatCode(check).as("history %d", i).doesNotThrowAnyException();
            } else {
                assertThatThrownBy(check).as("history %d", i).hasMessageContaining("Violation");
            }
        }
    }

    @Test
    void a_long_history_is_checked_and_one_wrong_result_in_it_is_found() {
        List<Operation<Input, Output>> operations = longHistory(new SeededRandomness(2), 2_000);
        assertThat(Linearizability.check(MODEL, operations)).isEqualTo(new Verdict.Linearizable());
        List<Operation<Input, Output>> spoilt = new ArrayList<>(operations);
        Operation<Input, Output> victim = operations.stream()
                .filter(it -> it.number() > 1_500 && it.input() instanceof Input.Get)
                .findFirst()
                .orElseThrow();
        spoilt.set(
                victim.number(),
                new Operation<>(
                        victim.number(),
                        victim.client(),
                        victim.input(),
                        victim.begin(),
                        new Completion.Responded<>(value("wrong"), victim.end())));
        assertThat(Linearizability.check(MODEL, spoilt)).isInstanceOf(Verdict.Violation.class);
    }

    /** Up to six calls with few values, so that valid and invalid histories are both common. */
    private static List<Operation<Input, Output>> randomHistory(SeededRandomness randomness) {
        History<Input, Output> history = new History<>();
        List<History.Call<Input, Output>> open = new ArrayList<>();
        List<Input> requested = new ArrayList<>();
        int calls = randomness.nextInt(6) + 1;
        for (int begun = 0; begun < calls || !open.isEmpty(); ) {
            if (begun < calls && (open.isEmpty() || randomness.chance(0.5))) {
                requested.add(randomAsk(randomness));
                open.add(history.invoke("c" + begun++, requested.getLast()));
            } else {
                int index = randomness.nextInt(open.size());
                History.Call<Input, Output> call = open.remove(index);
                Input request = requested.remove(index);
                if (randomness.chance(0.85)) {
                    call.responded(randomAnswer(randomness, request));
                }
            }
        }
        return history.operations();
    }

    private static Input randomAsk(SeededRandomness randomness) {
        Bytes value = Bytes.utf8(Integer.toString(randomness.nextInt(2)));
        return switch (randomness.nextInt(5)) {
            case 0 -> new Input.Put(KEY, value);
            case 1 -> new Input.Delete(KEY);
            case 2 -> new Input.PutIfAbsent(KEY, value);
            case 3 -> new Input.CompareAndSet(KEY, value, Bytes.utf8(Integer.toString(randomness.nextInt(2))));
            default -> GET;
        };
    }

    private static Output randomAnswer(SeededRandomness randomness, Input request) {
        return switch (request) {
            case Input.Get _ ->
                randomness.chance(0.3) ? new Output.Value(Optional.empty()) : value("" + randomness.nextInt(2));
            case Input.Put _ -> CHANGED;
            case Input.Delete _, Input.PutIfAbsent _, Input.CompareAndSet _ ->
                new Output.Changed(randomness.chance(0.6));
        };
    }

    /** A valid history by construction: each call takes effect between its invocation and its response. */
    private static List<Operation<Input, Output>> longHistory(SeededRandomness randomness, int calls) {
        History<Input, Output> history = new History<>();
        List<History.Call<Input, Output>> open = new ArrayList<>();
        List<Output> responses = new ArrayList<>();
        Optional<Bytes> state = Optional.empty();
        for (int i = 0; i < calls; i++) {
            Input request = randomAsk(randomness);
            open.add(history.invoke("c", request));
            Model.Next<Optional<Bytes>, Output> next = MODEL.next(state, request);
            state = next.state();
            responses.add(next.output());
            while (open.size() > randomness.nextInt(5)) {
                int index = randomness.nextInt(open.size());
                History.Call<Input, Output> call = open.remove(index);
                Output response = responses.remove(index);
                if (randomness.chance(0.998)) {
                    call.responded(response);
                }
            }
        }
        return history.operations();
    }

    private static boolean triesEveryOrder(List<Operation<Input, Output>> operations) {
        return triesEveryOrder(operations, new ArrayList<>(), MODEL.initial());
    }

    private static boolean triesEveryOrder(
            List<Operation<Input, Output>> operations, List<Operation<Input, Output>> order, Optional<Bytes> state) {
        if (order.containsAll(operations.stream().filter(Operation::hasResponse).toList())) {
            return true;
        }
        for (Operation<Input, Output> candidate : operations) {
            if (order.contains(candidate)
                    || operations.stream().anyMatch(it -> !order.contains(it) && it.end() < candidate.begin())) {
                continue;
            }
            Model.Next<Optional<Bytes>, Output> next = MODEL.next(state, candidate.input());
            if (candidate.ending() instanceof Completion.Responded<Output> responded
                    && !responded.output().equals(next.output())) {
                continue;
            }
            order.add(candidate);
            if (triesEveryOrder(operations, order, next.state())) {
                return true;
            }
            order.removeLast();
        }
        return false;
    }

    private Verdict verdict() {
        return Linearizability.check(MODEL, history.operations());
    }

    private static Input put(String value) {
        return new Input.Put(KEY, Bytes.utf8(value));
    }

    private static Output value(String value) {
        return new Output.Value(Optional.of(Bytes.utf8(value)));
    }
}
