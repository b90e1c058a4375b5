package meridian.testkit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.testkit.History.Completion;
import meridian.testkit.History.Operation;

/**
 * Checks a history whose responses carry their revisions, without a search: replayed in that order the model gives the
 * same responses, and the order respects real time.
 *
 * <p>Applied writes with unknown outcome must be passed with the revision from the system's change log; those not in it
 * did not happen.
 */
public final class WitnessReplay {
    private WitnessReplay() {}

    /**
     * A call and where it took effect.
     *
     * @param revision for a write its own, for a read that of the newest write it saw
     */
    public record Witnessed<I, O>(Operation<I, O> operation, long revision, boolean write) {}

    /** Throws unless both checks pass. */
    public static <S, I, O> void require(Model<S, I, O> model, List<Witnessed<I, O>> calls) {
        requireReplay(model, calls);
        requireRealTime(calls);
    }

    /** The calls in revision order. */
    public static <I, O> List<Witnessed<I, O>> inOrder(List<Witnessed<I, O>> calls) {
        List<Witnessed<I, O>> ordered = new ArrayList<>(calls);
        ordered.sort(Comparator.comparingLong((Witnessed<I, O> it) -> it.revision)
                .thenComparing(it -> !it.write)
                .thenComparingLong(it -> it.operation.begin()));
        return ordered;
    }

    /** Throws unless the model gives the same responses in revision order. */
    public static <S, I, O> void requireReplay(Model<S, I, O> model, List<Witnessed<I, O>> calls) {
        S state = model.initial();
        long lastWrite = Long.MIN_VALUE;
        for (Witnessed<I, O> call : inOrder(calls)) {
            if (call.write && call.revision == lastWrite) {
                throw new AssertionError("two writes took effect at revision " + lastWrite + ": " + call.operation);
            }
            lastWrite = call.write ? call.revision : lastWrite;
            Model.Next<S, O> next = model.next(state, call.operation.input());
            if (call.operation.ending() instanceof Completion.Responded<O> responded
                    && !responded.output().equals(next.output())) {
                throw new AssertionError("at revision " + call.revision + " the model returns " + next.output()
                        + " and not as in: " + call.operation);
            }
            state = next.state();
        }
    }

    /** Throws if a call took effect before one that had ended when it began. */
    public static <I, O> void requireRealTime(List<Witnessed<I, O>> calls) {
        Map<Long, Witnessed<I, O>> begins = new TreeMap<>();
        Map<Long, Witnessed<I, O>> moments = new TreeMap<>();
        for (Witnessed<I, O> call : calls) {
            begins.put(call.operation.begin(), call);
            if (call.operation.hasResponse()) {
                moments.put(call.operation.end(), call);
            }
        }
        moments.putAll(begins);
        long reached = Long.MIN_VALUE;
        for (Map.Entry<Long, Witnessed<I, O>> moment : moments.entrySet()) {
            Witnessed<I, O> call = moment.getValue();
            if (call.operation.end() == moment.getKey()) {
                reached = Math.max(reached, call.revision);
            } else if (call.revision < reached || (call.write && call.revision == reached)) {
                throw new AssertionError(
                        "revision " + reached + " had been reached before this began, which took effect at "
                                + call.revision + ": " + call.operation);
            }
        }
    }
}
