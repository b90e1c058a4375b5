package meridian.coordination;

import static meridian.coordination.CoordinationFixture.bytes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.coordination.RecipeNotes.Kind;
import meridian.store.Reply;
import meridian.testkit.History;

/** A simulated client that changes shared numbers, and sets latches, counts them down and waits for them. */
final class CountUser extends SimulatedUser {
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(12);
    private static final int NAMES = 2;
    private static final int VALUE_MAX = 3;
    private static final int COUNT = 2;

    private final RecipeRun run;
    private final SimulatedCoordination world;

    CountUser(RecipeRun run, String name, SimulatedCoordination world) {
        super(name, world);
        this.run = run;
        this.world = world;
    }

    @Override
    void begin() {
        int mine = nextAttempt();
        if (randomness().chance(0.5)) {
            number("count" + randomness().nextInt(NAMES), mine);
        } else {
            latch("gate" + randomness().nextInt(NAMES), mine);
        }
    }

    private void number(String name, int mine) {
        long value = randomness().nextInt(VALUE_MAX);
        NumberModel.Ask what = switch (randomness().nextInt(4)) {
            case 0 -> new NumberModel.Ask.Get(name);
            case 1 -> new NumberModel.Ask.Set(name, value);
            case 2 -> new NumberModel.Ask.Add(name, value);
            default -> new NumberModel.Ask.CompareAndSet(name, value, value + 1);
        };
        note("wants " + what);
        request(
                run.notes().numbers,
                what,
                node -> request(world.at(node).number(bytes(name)), what),
                Kind.NUMBER,
                mine);
    }

    private static CompletableFuture<Reply<SharedLong.Change>> request(SharedLong number, NumberModel.Ask what) {
        return switch (what) {
            case NumberModel.Ask.Get _ -> respond(number.get(), it -> new SharedLong.Change(it, it));
            case NumberModel.Ask.Set(String _, long update) -> number.set(update);
            case NumberModel.Ask.Add(String _, long delta) -> number.add(delta);
            case NumberModel.Ask.CompareAndSet(String _, long expected, long update) ->
                number.compareAndSet(expected, update);
        };
    }

    private void latch(String name, int mine) {
        LatchModel.Ask what = switch (randomness().nextInt(4)) {
            case 0 -> new LatchModel.Ask.Set(name, COUNT);
            case 1 -> new LatchModel.Ask.Await(name);
            default -> new LatchModel.Ask.CountDown(name);
        };
        note("wants " + what);
        request(run.notes().latches, what, node -> request(world.at(node).latch(bytes(name)), what), Kind.LATCH, mine);
    }

    private CompletableFuture<Reply<Integer>> request(Latch latch, LatchModel.Ask what) {
        return switch (what) {
            case LatchModel.Ask.Set(String _, int count) -> respond(latch.set(count), set -> set ? 0 : 1);
            case LatchModel.Ask.CountDown _ -> latch.countDown();
            case LatchModel.Ask.Await _ ->
                latch.await(randomness().between(Duration.ZERO, TIMEOUT_MAX))
                        .outcome()
                        .thenApply(CountUser::seen);
        };
    }

    /** A wait that timed out has observed nothing. */
    private static Reply<Integer> seen(Reply<Boolean> outcome) {
        if (outcome instanceof Reply.Done<Boolean>(Boolean open, Reply.Header _) && !open) {
            return Reply.notApplied(Outcome.Refusal.INVALID, "it timed out");
        }
        return outcome.map(_ -> 0);
    }

    private static <T, R> CompletableFuture<Reply<R>> respond(
            CompletableFuture<Reply<T>> reported, Function<T, R> asModelled) {
        return reported.thenApply(outcome -> outcome.map(asModelled));
    }

    /** An operation with an unknown outcome stays open in the history. */
    private <I, O> void request(
            History<I, O> history,
            I what,
            Function<NodeId, CompletableFuture<Reply<O>>> question,
            Kind kind,
            int mine) {
        request(
                node -> {
                    History.Call<I, O> call = history.invoke(toString(), what);
                    return question.apply(node).whenComplete((outcome, _) -> end(call, outcome, kind));
                },
                mine,
                outcome -> {
                    note("is told " + outcome);
                    beginSoon(mine);
                });
    }

    private <I, O> void end(History.Call<I, O> call, Reply<O> outcome, Kind kind) {
        switch (outcome) {
            case Reply.Done<O>(O response, Reply.Header _) -> {
                call.responded(response);
                run.had(this, kind);
            }
            case Reply.Refused<O> _, Reply.NotApplied<O> _ -> call.neverHappened();
            case Reply.Unknown<O> _ -> {}
        }
    }
}
