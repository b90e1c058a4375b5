package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.component.ComponentStatus;
import meridian.server.Json;

/**
 * A cluster event.
 *
 * @param kind the subject: a node, the leader, an alarm, a component
 * @param severity {@code bad}, {@code look}, or empty
 */
public record Event(long at, String kind, String text, String node, String severity) {
    /** The events between two polls. */
    static List<Event> between(ClusterView before, ClusterView after) {
        List<Event> events = new ArrayList<>();
        for (NodeView node : after.nodes()) {
            before.node(node.id()).ifPresent(earlier -> compare(earlier, node, after.at(), events));
        }
        String leader = after.self().text("leader");
        if (!leader.isEmpty() && !leader.equals(lastLeader(before))) {
            events.add(new Event(after.at(), "leader", leader + " became leader", leader, ""));
        }
        for (JsonNode alarm : after.self().facts().path("alarms")) {
            if (!contains(before.self().facts().path("alarms"), alarm)) {
                events.add(new Event(after.at(), "alarm", "alarm " + alarm.asText(), "", "bad"));
            }
        }
        return events;
    }

    /** After a leaderless period, the same node may be elected again. */
    private static String lastLeader(ClusterView before) {
        return Optional.of(before.self().text("leader"))
                .filter(leader -> !leader.isEmpty())
                .or(() -> before.events().reversed().stream()
                        .filter(event -> event.kind.equals("leader"))
                        .map(Event::node)
                        .findFirst())
                .orElse("");
    }

    private static void compare(NodeView before, NodeView after, long at, List<Event> events) {
        boolean isFirstPoll = before.receivedAt() == 0 && before.since() == 0;
        if (before.state() != after.state() && !isFirstPoll) {
            switch (after.state()) {
                case UP -> events.add(new Event(at, "node", after.id() + " is back", after.id(), ""));
                case DOWN -> events.add(new Event(at, "node", after.id() + " is unreachable", after.id(), "bad"));
                case UNKNOWN -> {
                    // A restarted node takes a while to respond.
                    if (before.isUp()) {
                        events.add(new Event(at, "node", after.id() + " is not responding", after.id(), "look"));
                    }
                }
            }
        } else if (after.isUp() && before.isUp() && isRestart(before, after)) {
            events.add(new Event(at, "node", after.id() + " was restarted", after.id(), ""));
        }
        Map<String, ComponentStatus> earlier = before.components();
        after.components().forEach((name, status) -> {
            boolean healthy = status.isHealthy();
            if (after.isUp() && earlier.getOrDefault(name, status).isHealthy() != healthy) {
                events.add(new Event(
                        at,
                        name,
                        name + " on " + after.id() + (healthy ? " has recovered" : " is unhealthy"),
                        after.id(),
                        healthy ? "" : "look"));
            }
        });
    }

    private static boolean isRestart(NodeView before, NodeView after) {
        return after.number("uptimeMillis") < before.number("uptimeMillis");
    }

    private static boolean contains(JsonNode list, JsonNode element) {
        return list.valueStream().anyMatch(element::equals);
    }

    ObjectNode toJson() {
        ObjectNode json = Json.object().put("at", at).put("kind", kind).put("text", text);
        if (!node.isEmpty()) {
            json.put("node", node);
        }
        return severity.isEmpty() ? json : json.put("severity", severity);
    }

    static Event parse(JsonNode json) {
        return new Event(
                json.path("at").asLong(),
                json.path("kind").asText(),
                json.path("text").asText(),
                json.path("node").asText(),
                json.path("severity").asText());
    }
}
