package meridian.testkit;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.testkit.Dependencies.Edge;
import meridian.testkit.Dependencies.Kind;
import meridian.testkit.History.Operation;

/**
 * Checks list-append transactions for strict serializability (Kingsbury and Alvaro, "Elle: inferring isolation
 * anomalies from experimental observations", 2020; names of anomalies from Adya, 1999). A list reveals the order of its
 * appends, so each read orders transactions before and after it; a cycle in this order is an anomaly.
 *
 * <p>Each value is appended once in the whole history. A transaction with unknown outcome happened if one of its
 * appends was read; one that never happened must not be read at all.
 */
public final class ListAppend {
    private static final int FINDINGS_SHOWN = 3;

    private ListAppend() {}

    /** An operation of a transaction. The response has one list per read. */
    public sealed interface Step {
        String key();

        record Append(String key, long value) implements Step {}

        record Read(String key) implements Step {}
    }

    /** The anomalies; of the cycles only the first that applies is reported. */
    public enum Anomaly {
        /** A transaction does not see its own appends, or two states of one list. */
        INTERNAL,
        /** A list has a value twice. */
        DUPLICATE,
        /** A list has a value that was never appended. */
        PHANTOM,
        /** Two reads disagree about the order of a list. */
        INCOMPATIBLE_ORDER,
        /** Aborted read. */
        G1A,
        /** Intermediate read. */
        G1B,
        /** A cycle of write-write dependencies. */
        G0,
        /** As G0, but with write-read dependencies too. */
        G1C,
        /** As G1c, but with one anti-dependency. */
        G_SINGLE,
        /** As G-single, with several anti-dependencies. */
        G2
    }

    /**
     * A detected anomaly.
     *
     * @param realTime whether it involves real-time order
     */
    public record Finding(Anomaly anomaly, boolean realTime, String explanation) {
        Finding(Anomaly anomaly, String explanation) {
            this(anomaly, false, explanation);
        }
    }

    /** Throws on a violation. */
    public static void require(List<Operation<List<Step>, List<List<Long>>>> everything) {
        List<Finding> findings = check(everything);
        if (!findings.isEmpty()) {
            throw new AssertionError("transactions are not strictly serializable, " + findings.size()
                    + " findings, first: " + findings.subList(0, Math.min(FINDINGS_SHOWN, findings.size())));
        }
    }

    /** @param everything also the transactions that never happened, see {@link History#everything} */
    public static List<Finding> check(List<Operation<List<Step>, List<List<Long>>>> everything) {
        AppendOrders orders = new AppendOrders(everything);
        List<Finding> findings = new ArrayList<>(orders.findings());
        Dependencies dependencies = orders.dependencies();
        for (boolean realTime : List.of(false, true)) {
            Optional<Finding> circle = circle(dependencies, everything, realTime);
            if (circle.isPresent()) {
                findings.add(circle.get());
                break;
            }
        }
        return List.copyOf(findings);
    }

    private static Optional<Finding> circle(
            Dependencies dependencies, List<Operation<List<Step>, List<List<Long>>>> operations, boolean realTime) {
        Set<Kind> writes = realTime ? EnumSet.of(Kind.WW, Kind.RT) : EnumSet.of(Kind.WW);
        Set<Kind> reads = with(writes, Kind.WR);
        return named(Anomaly.G0, dependencies.circle(writes), operations, realTime)
                .or(() -> named(Anomaly.G1C, dependencies.circle(reads), operations, realTime))
                .or(() -> named(Anomaly.G_SINGLE, dependencies.circleWithOne(Kind.RW, reads), operations, realTime))
                .or(() -> named(Anomaly.G2, dependencies.circle(with(reads, Kind.RW)), operations, realTime));
    }

    private static Set<Kind> with(Set<Kind> kinds, Kind more) {
        Set<Kind> all = EnumSet.copyOf(kinds);
        all.add(more);
        return all;
    }

    private static Optional<Finding> named(
            Anomaly anomaly,
            Optional<List<Edge>> circle,
            List<Operation<List<Step>, List<List<Long>>>> operations,
            boolean realTime) {
        return circle.map(edges -> {
            StringBuilder text = new StringBuilder();
            for (Edge edge : edges) {
                text.append("\n  ")
                        .append(operations.get(edge.from()))
                        .append("\n    before the next: ")
                        .append(edge.why());
            }
            return new Finding(anomaly, realTime, text.toString());
        });
    }
}
