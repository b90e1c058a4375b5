package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import meridian.component.ConsolePage;
import meridian.component.Problem;
import meridian.server.Json;

/** The overview page's data as JSON. */
public final class ClusterPage {
    /** Status fields copied unchanged for a node's page. */
    private static final List<String> TAKEN = List.of(
            "sees",
            "region",
            "zone",
            "role",
            "version",
            "uptimeMillis",
            "applied",
            "databaseBytes",
            "databaseBytesInUse",
            "quotaBytes",
            "disk",
            "heap",
            "cpu",
            "data",
            "components",
            "figures");

    private ClusterPage() {}

    public static ObjectNode of(ClusterView view, Map<String, ConsolePage> pages) {
        List<Problem> problems = Problems.in(view, pages).stream()
                .filter(problem -> !problem.isAdvice())
                .toList();
        ObjectNode page = Json.object()
                .put("cluster", view.cluster())
                .put("at", view.at())
                .put("seenFrom", view.seenFrom())
                .put("version", view.self().text("version"));
        page.set("answer", HealthSummary.of(view, problems).toJson());
        ArrayNode wrong = page.putArray("problems");
        problems.forEach(problem -> wrong.add(problem.toJson()));
        ArrayNode nodes = page.putArray("nodes");
        view.nodes().forEach(node -> nodes.add(node(view, node)));
        page.set("roundTrips", roundTrips(view));
        page.set("group", group(view));
        page.set("components", ComponentRows.of(view, problems, pages));
        ArrayNode events = page.putArray("events");
        view.events().forEach(event -> events.add(event.toJson()));
        return page;
    }

    /** For {@code meridian status} and {@code meridian doctor}: each node's whole status, and the problems. */
    public static ObjectNode inspection(ClusterView view, Map<String, ConsolePage> pages) {
        ObjectNode page = Json.object().put("cluster", view.cluster());
        ArrayNode nodes = page.putArray("nodes");
        view.nodes()
                .forEach(node -> nodes.add(
                        node.isUp()
                                ? node.facts()
                                : Json.object()
                                        .put("id", node.id())
                                        .put("region", node.text("region"))
                                        .put("role", node.state().name().toLowerCase(Locale.ROOT))));
        ArrayNode problems = page.putArray("problems");
        Problems.in(view, pages).forEach(problem -> problems.add(problem.toJson()));
        return page;
    }

    private static ObjectNode node(ClusterView view, NodeView node) {
        ObjectNode json = Json.object()
                .put("id", node.id())
                .put("state", node.state().name().toLowerCase(Locale.ROOT))
                .put("since", node.since())
                .put("heardAt", node.receivedAt());
        TAKEN.stream()
                .filter(node.facts()::has)
                .forEach(name -> json.set(name, node.facts().get(name)));
        if (!node.isUp()) {
            json.put("role", "").remove(List.of("components", "sees"));
        }
        JsonNode daysLeft = node.facts().at("/certificate/daysLeft");
        if (daysLeft.isNumber()) {
            json.set("certificateDaysLeft", daysLeft);
        }
        JsonNode metrics = node.facts().path("figures");
        if (metrics.has("writes")) {
            json.set("writesPerSecond", metrics.get("writes"));
        }
        if (metrics.has("reads")) {
            json.set("readsPerSecond", metrics.get("reads"));
        }
        view.self()
                .facts()
                .path("members")
                .valueStream()
                .filter(member -> member.path("id").asText().equals(node.id()))
                .map(member -> member.path("metrics").asText())
                .filter(url -> !url.isEmpty())
                .forEach(url -> json.put("console", url + "/"));
        return json;
    }

    /** Unresponsive nodes have no current round-trip times. */
    private static ArrayNode roundTrips(ClusterView view) {
        ArrayNode rows = Json.array();
        for (NodeView node : view.up()) {
            for (JsonNode link : node.facts().path("links")) {
                JsonNode millis = link.path("connected").asBoolean() ? link.path("roundTripMillis") : Json.object();
                ArrayNode row =
                        rows.addArray().add(node.id()).add(link.path("peer").asText());
                if (millis.isNumber()) {
                    row.add(millis);
                } else {
                    row.addNull();
                }
            }
        }
        return rows;
    }

    private static ObjectNode group(ClusterView view) {
        ObjectNode group = Json.object()
                .put("leader", view.self().text("leader"))
                .put("term", view.self().number("term"))
                .put("committed", view.self().number("committed"));
        ArrayNode voters = group.putArray("voters");
        view.members(false).forEach(voters::add);
        ArrayNode learners = group.putArray("learners");
        view.members(true).forEach(learners::add);
        return group.put("canLose", HealthSummary.canLose(view));
    }
}
