package meridian.time;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Source selection that tolerates falsetickers (after Marzullo, "Maintaining the time in a distributed system", 1984).
 */
public final class Selection {
    private Selection() {}

    /**
     * The interval that covers every time on which a majority agrees. It contains the true time as long as a majority
     * is correct. Empty if no majority agrees, or fewer than {@code least}.
     *
     * @param spans one per server, all at the same moment
     */
    public static Optional<TimeInterval> agreed(List<TimeInterval> spans, int least) {
        int majority = Math.max(spans.size() / 2 + 1, least);
        long from = Long.MAX_VALUE;
        long to = Long.MIN_VALUE;
        int open = 0;
        for (Edge edge : edges(spans)) {
            if (edge.begins()) {
                open++;
                from = open >= majority ? Math.min(from, edge.time()) : from;
            } else {
                to = open >= majority ? Math.max(to, edge.time()) : to;
                open--;
            }
        }
        return from <= to ? Optional.of(new TimeInterval(spans.getFirst().tick(), from, to)) : Optional.empty();
    }

    /**
     * Returns the starts and ends of the intervals in time order; starts come before ends at the same time, since the
     * intervals are closed.
     */
    private static List<Edge> edges(List<TimeInterval> spans) {
        List<Edge> edges = new ArrayList<>(spans.size() * 2);
        for (TimeInterval span : spans) {
            edges.add(new Edge(span.earliest(), true));
            edges.add(new Edge(span.latest(), false));
        }
        edges.sort(Comparator.comparingLong(Edge::time).thenComparing(edge -> !edge.begins()));
        return edges;
    }

    private record Edge(long time, boolean begins) {}
}
