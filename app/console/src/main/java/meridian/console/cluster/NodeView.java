package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import meridian.component.ComponentStatus;
import meridian.console.Json;

/**
 * What is known of a node, also while it is silent.
 *
 * @param since when it came into its state; 0 if nobody saw that
 * @param heardAt when it said what is known of it; 0 if it never did
 * @param facts what it said last, as on its status page and more; any of it may be missing, since it may be of another version
 */
public record NodeView(String id, State state, long since, long heardAt, JsonNode facts) {
    /** Who is connected and says nothing for so long has more to do than is good. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    /** Whether it runs. */
    public enum State {
        UP,
        /** Nobody is there. */
        DOWN,
        /** Somebody is there and says nothing. */
        UNKNOWN
    }

    static NodeView neverSeen(String id, String region) {
        return new NodeView(id, State.UNKNOWN, 0, 0, Json.object().put("region", region));
    }

    NodeView answers(JsonNode answer, long now) {
        return new NodeView(id, State.UP, now - answer.path("uptimeMillis").asLong(), now, answer);
    }

    /**
     * @param connected is there a connection to it?
     * @param isEarly has who looks just started, and not found all others yet?
     */
    NodeView isSilent(boolean connected, boolean isEarly, long now) {
        boolean isSlow = connected && state == State.UP && now - heardAt < SILENCE_MAX.toMillis();
        if (isSlow || (isEarly && heardAt > 0)) {
            return this;
        }
        State next = connected ? State.UNKNOWN : State.DOWN;
        // Who finds it silent at the first look does not know since when.
        return next == state ? this : new NodeView(id, next, heardAt == 0 ? 0 : now, heardAt, facts);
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

    /** For the file that remembers it. */
    ObjectNode toJson() {
        return Json.object()
                .put("id", id)
                .put("state", state.name().toLowerCase(Locale.ROOT))
                .put("since", since)
                .put("heardAt", heardAt)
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
