package meridian.testkit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import meridian.testkit.History.Completion;
import meridian.testkit.History.Operation;
import org.jspecify.annotations.Nullable;

/**
 * Linearizability checker: searches for an order of all calls that respects real time and a model (Wing and Gong,
 * "Testing and verifying concurrent objects", 1993; Lowe, "Testing for linearizability", 2017: visited states are
 * cached, and open calls are a linked list).
 *
 * <p>Calls with unknown outcome may take effect any time after their invocation, or never. Many of them still make the
 * search explode, so it has a limit, and giving up is not a success. A caller may pass a hint of the order, such as the
 * positions in the responses: the search tries it first, but does not trust it.
 */
public final class Linearizability {
    private static final long STEPS_MAX = 2_000_000;

    private Linearizability() {}

    /** The result of the search. */
    public sealed interface Verdict {
        record Linearizable() implements Verdict {}

        /** No order works; {@code furthest} is the longest valid prefix, then the calls that could not follow it. */
        record Violation(String furthest) implements Verdict {}

        /** The result is unknown, because there were too many orders to try. */
        record GaveUp(long steps) implements Verdict {}
    }

    public static <S, I, O> Verdict check(Model<S, I, O> model, List<Operation<I, O>> operations) {
        return check(model, operations, STEPS_MAX);
    }

    /** @param stepsMax the maximum number of search steps */
    public static <S, I, O> Verdict check(Model<S, I, O> model, List<Operation<I, O>> operations, long stepsMax) {
        return new Search<>(model, operations, Comparator.comparingLong(Operation::begin), stepsMax).run();
    }

    /** Checks each key separately, which suffices if no call involves two. Throws on a violation. */
    public static <S, I, O, K> void requireByKey(
            Model<S, I, O> model, List<Operation<I, O>> operations, Function<I, K> keyOf) {
        requireByKey(model, operations, keyOf, Comparator.comparingLong(Operation::begin));
    }

    /** @param likely a hint of the order of the answered calls */
    public static <S, I, O, K> void requireByKey(
            Model<S, I, O> model,
            List<Operation<I, O>> operations,
            Function<I, K> keyOf,
            Comparator<Operation<I, O>> likely) {
        Map<K, List<Operation<I, O>>> byKey = new LinkedHashMap<>();
        for (Operation<I, O> operation : operations) {
            byKey.computeIfAbsent(keyOf.apply(operation.input()), _ -> new ArrayList<>())
                    .add(operation);
        }
        byKey.forEach((key, some) -> {
            switch (new Search<>(model, some, likely, STEPS_MAX).run()) {
                case Verdict.Linearizable _ -> {}
                case Verdict.Violation violation ->
                    throw new AssertionError("the history of " + key + " is not linearizable: " + violation);
                case Verdict.GaveUp(long steps) ->
                    throw new AssertionError(
                            "the checker gave up on the history of " + key + " after " + steps + " steps");
            }
        });
    }

    /** An invocation or response, in a list ordered by time. */
    private static final class Node {
        private final int call;
        private final boolean response;
        private @Nullable Node before;
        private @Nullable Node after;
        private @Nullable Node match;

        Node(int call, boolean response) {
            this.call = call;
            this.response = response;
        }

        boolean hasResponse() {
            return match != null;
        }

        void takeOut() {
            if (before != null) {
                before.after = after;
            }
            if (after != null) {
                after.before = before;
            }
        }

        void putBack() {
            if (before != null) {
                before.after = this;
            }
            if (after != null) {
                after.before = this;
            }
        }
    }

    private record Moment(long time, Node node) {}

    private record Seen<S>(BitSet done, S state) {}

    /** @param others the untried alternatives */
    private record Step<S>(Node node, S stateBefore, Iterator<Node> others) {}

    private static final class Search<S, I, O> {
        private final Model<S, I, O> model;
        private final List<Operation<I, O>> operations;
        private final int[] ranks;
        private final long stepsMax;
        private final Node head = new Node(-1, false);
        private final Deque<Step<S>> path = new ArrayDeque<>();
        private final Set<Seen<S>> seen = new HashSet<>();
        private BitSet done = new BitSet();
        private S state;
        private int responsesLeft;
        private List<Integer> furthest = List.of();

        Search(
                Model<S, I, O> model,
                List<Operation<I, O>> operations,
                Comparator<Operation<I, O>> likely,
                long stepsMax) {
            this.model = model;
            this.operations = operations;
            this.ranks = ranks(operations, likely);
            this.stepsMax = stepsMax;
            this.state = model.initial();
            link();
        }

        private void link() {
            List<Moment> moments = new ArrayList<>();
            for (int call = 0; call < operations.size(); call++) {
                Operation<I, O> operation = operations.get(call);
                Node begin = new Node(call, false);
                moments.add(new Moment(operation.begin(), begin));
                if (operation.hasResponse()) {
                    Node end = new Node(call, true);
                    begin.match = end;
                    moments.add(new Moment(operation.end(), end));
                    responsesLeft++;
                }
            }
            moments.sort(Comparator.comparingLong(Moment::time));
            Node last = head;
            for (Moment moment : moments) {
                last.after = moment.node;
                moment.node.before = last;
                last = moment.node;
            }
        }

        /**
         * Answered calls first. Most others never happened, and one that is placed too early is missing where it is
         * needed. That includes one that did happen: where it did not matter it is skipped, and obstructs the search
         * from then on.
         */
        private static <I, O> int[] ranks(List<Operation<I, O>> operations, Comparator<Operation<I, O>> likely) {
            List<Integer> order = new ArrayList<>();
            for (int call = 0; call < operations.size(); call++) {
                order.add(call);
            }
            order.sort(Comparator.<Integer, Boolean>comparing(
                            call -> !operations.get(call).hasResponse())
                    .thenComparing(operations::get, likely));
            int[] ranks = new int[operations.size()];
            for (int rank = 0; rank < ranks.length; rank++) {
                ranks[order.get(rank)] = rank;
            }
            return ranks;
        }

        Verdict run() {
            Iterator<Node> candidates = candidates();
            for (long steps = 0; responsesLeft > 0; steps++) {
                if (steps >= stepsMax) {
                    return new Verdict.GaveUp(steps);
                }
                if (candidates.hasNext()) {
                    boolean taken = tryNext(candidates.next(), candidates);
                    candidates = taken ? candidates() : candidates;
                } else if (path.isEmpty()) {
                    return new Verdict.Violation(describe());
                } else {
                    candidates = takeBack();
                }
            }
            return new Verdict.Linearizable();
        }

        /** One of them must be next: they were invoked before the first remaining response. */
        private Iterator<Node> candidates() {
            List<Node> candidates = new ArrayList<>();
            for (Node node = head.after; node != null && !node.response; node = node.after) {
                candidates.add(node);
            }
            candidates.sort(Comparator.comparingInt(node -> ranks[node.call]));
            return candidates.iterator();
        }

        /** Linearizes the call next, if the model agrees and this state is new. */
        private boolean tryNext(Node node, Iterator<Node> others) {
            Operation<I, O> operation = operations.get(node.call);
            Model.Next<S, O> next = model.next(state, operation.input());
            if (operation.ending() instanceof Completion.Responded<O> responded
                    ? !responded.output().equals(next.output())
                    : isIdle(operation, next.state())) {
                return false;
            }
            BitSet more = (BitSet) done.clone();
            more.set(node.call);
            if (!seen.add(new Seen<>(more, next.state()))) {
                return false;
            }
            path.push(new Step<>(node, state, others));
            done = more;
            state = next.state();
            node.takeOut();
            if (node.match != null) {
                node.match.takeOut();
                responsesLeft--;
            }
            return true;
        }

        /**
         * Whether a call with unknown outcome can be pruned here. It can if it changes nothing, so the many unanswered
         * reads of an outage do not burden the search. It also can if it makes such a call right before it redundant.
         */
        private boolean isIdle(Operation<I, O> operation, S after) {
            return after.equals(state) || isLastPointless(operation, after);
        }

        private boolean isLastPointless(Operation<I, O> operation, S after) {
            Step<S> last = path.peek();
            return last != null
                    && !last.node.hasResponse()
                    && after.equals(
                            model.next(last.stateBefore, operation.input()).state());
        }

        /** Backtracks, and returns the alternatives. */
        private Iterator<Node> takeBack() {
            if (path.size() > furthest.size()) {
                furthest = path.reversed().stream().map(it -> it.node.call).toList();
            }
            Step<S> step = path.pop();
            Node node = step.node;
            if (node.match != null) {
                node.match.putBack();
                responsesLeft++;
            }
            node.putBack();
            done = (BitSet) done.clone();
            done.clear(node.call);
            state = step.stateBefore;
            return step.others;
        }

        /** The longest valid order, then the calls that were open when it got stuck. */
        private String describe() {
            List<Operation<I, O>> rest = new ArrayList<>(operations);
            StringBuilder text = new StringBuilder();
            for (int call : furthest) {
                text.append("\n  ").append(operations.get(call));
                rest.remove(operations.get(call));
            }
            text.append("\n  then none of:");
            long firstEnd = rest.stream().mapToLong(Operation::end).min().orElse(Long.MAX_VALUE);
            rest.stream()
                    .filter(it -> it.begin() <= firstEnd)
                    .forEach(it -> text.append("\n  ").append(it));
            return text.toString();
        }
    }
}
