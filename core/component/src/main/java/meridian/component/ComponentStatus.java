package meridian.component;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

/**
 * How a component is at one moment.
 *
 * @param healthy is there nothing that its operator has to see to?
 * @param summary for people, in one line
 * @param details for programs
 */
public record ComponentStatus(boolean healthy, String summary, JsonNode details) {
    public static ComponentStatus healthy(String summary) {
        return new ComponentStatus(true, summary, JsonNodeFactory.instance.objectNode());
    }

    public static ComponentStatus failed(String error) {
        return new ComponentStatus(
                false, error, JsonNodeFactory.instance.objectNode().put("state", "failed"));
    }

    /** Nothing is wrong, but it is not in sync yet. */
    public static ComponentStatus starting(String summary) {
        return new ComponentStatus(
                true, summary, JsonNodeFactory.instance.objectNode().put("state", "starts"));
    }
}
