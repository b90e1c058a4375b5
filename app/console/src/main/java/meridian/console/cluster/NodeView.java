package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import meridian.component.ComponentStatus;
import meridian.server.Json;

/**
 * Last known state of a node.
 *
 * @param since when it entered its state; 0 if not observed
 * @param receivedAt when it last responded; 0 if never
 * @param facts its last response, a superset of its status page; any field may be missing, since it may run another
 *     version
 */
public record NodeView(String id, State state, long since, long receivedAt, JsonNode facts) {
    /** A connected node that does not respond for this long is overloaded. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    /** Whether it runs. */
    public enum State {
        UP,
        /** Not connected. */
        DOWN,
        /** Connected but not responding. */
        UNKNOWN
    }

    static NodeView neverSeen(String id, String region) {
        return new NodeView(id, State.UNKNOWN, 0, 0, Json.object().put("region", region));
    }

    NodeView responses(JsonNode response, long now) {
        return new NodeView(id, State.UP, now - response.path("uptimeMillis").asLong(), now, response);
    }

    /**
     * @param connected whether there is a connection to it
     * @param isEarly whether the observer has just started and may not have connected to all peers yet
     */
    NodeView isSilent(boolean connected, boolean isEarly, long now) {
        boolean isSlow = connected && state == State.UP && now - receivedAt < SILENCE_MAX.toMillis();
        if (isSlow || (isEarly && receivedAt > 0)) {
            return this;
        }
        State next = connected ? State.UNKNOWN : State.DOWN;
        // If it is unresponsive at the first poll, the start time is unknown.
        return next == state ? this : new NodeView(id, next, receivedAt == 0 ? 0 : now, receivedAt, facts);
    }

    boolean isUp() {
        return state == State.UP;
    }

    String text(String field) {
        return facts.path(field).asText();
    }

    long number(String field) {
        return facts.path(field).asLong();
    }

    Map<String, ComponentStatus> components() {
        return ComponentStatus.allOf(facts);
    }

    /** For {@link ClusterViewFile}. */
    ObjectNode toJson() {
        return Json.object()
                .put("id", id)
                .put("state", state.name().toLowerCase(Locale.ROOT))
                .put("since", since)
                .put("heardAt", receivedAt)
                .set("facts", facts);
    }

    static NodeView parse(JsonNode json) {
        return new NodeView(
                json.path("id").asText(),
                State.valueOf(json.path("state").asText().toUpperCase(Locale.ROOT)),
                json.path("since").asLong(),
                json.path("heardAt").asLong(),
                json.path("facts"));
    }
}
