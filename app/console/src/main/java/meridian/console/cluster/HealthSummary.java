package meridian.console.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import meridian.base.Formats;
import meridian.component.ComponentStatus;
import meridian.component.Impact;
import meridian.component.Problem;
import meridian.server.Json;

/**
 * Overall health, shown at the top of the console.
 *
 * @param state {@code well}, {@code look} or {@code bad}
 */
public record HealthSummary(String state, String title, String text) {
    private static final String NOT_KNOWN = "Whether all resources survive the failure of a node is not known.";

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
        if (voters == 0) {
            return NOT_KNOWN;
        }
        if (voters == 1) {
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
        Map<String, Impact.Availability> nodes = view.tolerance().nodes();
        if (nodes.containsValue(Impact.Availability.STOPS)) {
            return outage(nodes);
        }
        return nodes.isEmpty() || nodes.containsValue(Impact.Availability.UNKNOWN)
                ? NOT_KNOWN
                : "Any one node may fail without an outage."
                        + regions(view.tolerance().regions());
    }

    private static String regions(Map<String, Impact.Availability> regions) {
        if (regions.size() < 2) {
            return "";
        }
        return switch (Collections.max(regions.values())) {
            case CONTINUES -> " So may any one region.";
            case UNKNOWN -> "";
            case STOPS -> " " + outage(regions);
        };
    }

    private static String outage(Map<String, Impact.Availability> failures) {
        List<String> needed = failures.keySet().stream()
                .filter(name -> failures.get(name) == Impact.Availability.STOPS)
                .toList();
        return "If " + Formats.either(needed) + " fails, some resources become unavailable.";
    }

    ObjectNode toJson() {
        return Json.object().put("state", state).put("title", title).put("text", text);
    }
}
