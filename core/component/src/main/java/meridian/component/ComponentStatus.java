package meridian.component;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import meridian.server.Json;

/**
 * The status of a component on one node. {@code status}, {@code doctor}, {@code up}, the console and the alerts use nothing else.
 *
 * @param summary one line
 * @param problems what the operator should do, beyond what the state says
 * @param details for programs and the component's console page. {@code doctor} prints the field {@code note}, if there is one
 */
public record ComponentStatus(State state, String summary, List<Problem> problems, JsonNode details) {

    /** The states are ordered from best to worst. */
    public enum State {
        /** The component is not configured, or not installed. */
        DISABLED,
        /** The component waits for its first client. */
        IDLE,
        READY,
        /** The component does not serve yet. */
        STARTING,
        /** It serves, and is still copying or checking its data. */
        SYNCING,
        /** A replica is missing. */
        DEGRADED,
        /** The component does not serve on this node. */
        FAILED;

        /** Returns whether another node can be restarted without risk to this component. */
        public boolean isSettled() {
            return compareTo(READY) <= 0;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public ComponentStatus {
        problems = List.copyOf(problems);
    }

    public ComponentStatus(State state, String summary) {
        this(state, summary, List.of(), Json.object());
    }

    public ComponentStatus with(Problem problem) {
        return new ComponentStatus(
                state,
                summary,
                Stream.concat(problems.stream(), Stream.of(problem)).toList(),
                details);
    }

    public ComponentStatus withDetails(Record record) {
        return new ComponentStatus(state, summary, problems, Json.tree(record));
    }

    public ComponentStatus failed(String error) {
        return new ComponentStatus(State.FAILED, error, problems, details);
    }

    public boolean isHealthy() {
        return state.compareTo(State.DEGRADED) < 0 && problems.stream().allMatch(Problem::isAdvice);
    }

    public ObjectNode toJson() {
        ObjectNode json = Json.object()
                .put("healthy", isHealthy())
                .put("state", state.label())
                .put("summary", summary);
        json.putArray("problems").addAll(problems.stream().map(Problem::toJson).toList());
        return json.set("details", details);
    }

    /** Reads the statuses in a node's {@code /status} page, by component. */
    public static Map<String, ComponentStatus> allOf(JsonNode nodeStatus) {
        Map<String, ComponentStatus> all = new LinkedHashMap<>();
        nodeStatus
                .path("components")
                .forEachEntry((name, json) -> all.put(
                        name,
                        new ComponentStatus(
                                stateOf(json),
                                json.path("summary").asText(),
                                json.path("problems")
                                        .valueStream()
                                        .map(Problem::parse)
                                        .toList(),
                                json.path("details"))));
        return all;
    }

    private static State stateOf(JsonNode json) {
        return Stream.of(State.values())
                .filter(each -> each.label().equals(json.path("state").asText()))
                .findFirst()
                .orElse(State.DEGRADED);
    }
}
