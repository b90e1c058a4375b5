package meridian.pipeline;

import java.util.List;
import java.util.Map;

/**
 * What planning the SQL has found.
 *
 * @param tables the sources and steps, by name
 * @param state descriptions of the stateful operators, by their ids in checkpoints
 */
public record Plan(Map<String, Table> tables, Map<String, String> state) {
    /** @param columns SQL types, by name */
    public record Table(List<String> inputs, Map<String, String> columns) {}

    /** The state that this plan has and the other lacks. */
    public List<String> stateNotIn(Plan other) {
        return state.entrySet().stream()
                .filter(each -> !other.state.containsKey(each.getKey()))
                .map(Map.Entry::getValue)
                .distinct()
                .toList();
    }
}
