package meridian.console.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.component.ComponentStatus;
import meridian.component.Formats;
import meridian.component.Problem;
import meridian.console.Json;

/**
 * Overall health, shown at the top of the console.
 *
 * @param state {@code well}, {@code look} or {@code bad}
 */
public record HealthSummary(String state, String title, String text) {
    /** @param problems the worst first */
    static HealthSummary of(ClusterView view, List<Problem> problems) {
        String reserve = canLose(view);
        if (problems.isEmpty()) {
            return new HealthSummary("well", "The cluster is healthy.", responding(view) + " " + reserve);
        }
        Problem worst = problems.getFirst();
        boolean isServed = view.spare() >= 0 && !view.self().text("leader").isEmpty() && !isReadOnly(view);
        boolean hasFailed = view.up().stream()
                .flatMap(node -> node.components().values().stream())
                .anyMatch(status -> status.state() == ComponentStatus.State.FAILED);
        String others = problems.size() == 1 ? "" : " " + Formats.count(problems.size() - 1L, "more problem") + ".";
        return isServed && !hasFailed
                ? new HealthSummary(
                        worst.severity().label(), "The cluster is available. " + worst.title() + ".", reserve + others)
                : new HealthSummary("bad", worst.title() + ".", worst.text() + others);
    }

    private static boolean isReadOnly(ClusterView view) {
        return !view.self().facts().path("alarms").isEmpty();
    }

    private static String responding(ClusterView view) {
        return view.nodes().size() == 1
                ? "The node responds."
                : "All " + view.nodes().size() + " nodes respond.";
    }

    /** Describes the remaining fault tolerance. */
    static String canLose(ClusterView view) {
        int voters = view.members(false).size();
        int spare = view.spare();
        if (voters <= 1) {
            return "There is no redundancy: while the node is down nothing is served, and a disk failure loses data.";
        }
        if (spare < 0) {
            return "Too many nodes are down for writes; no acknowledged write is lost.";
        }
        if (spare == 0) {
            return "If "
                    + Formats.either(view.votersUp().stream().map(NodeView::id).toList())
                    + " fails, writes stop until another node is back.";
        }
        return (spare == 1 ? "Any one node may fail" : "Any " + spare + " nodes may fail") + " without an outage."
                + regions(view, spare);
    }

    private static String regions(ClusterView view, int spare) {
        Map<String, Integer> voters = new TreeMap<>();
        view.votersUp().forEach(node -> voters.merge(node.text("region"), 1, Integer::sum));
        if (voters.size() < 2) {
            return "";
        }
        List<String> needed = voters.entrySet().stream()
                .filter(region -> region.getValue() > spare)
                .map(Map.Entry::getKey)
                .toList();
        return needed.isEmpty()
                ? " So may any one region."
                : " Losing " + String.join(" or ", needed) + " as a whole would stop writes.";
    }

    ObjectNode toJson() {
        return Json.object().put("state", state).put("title", title).put("text", text);
    }
}
