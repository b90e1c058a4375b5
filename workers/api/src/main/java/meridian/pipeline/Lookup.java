package meridian.pipeline;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * A table whose rows a step requests one key at a time, in a lookup join.
 *
 * @param input keys or a table of a database
 * @param columns SQL types, by name
 */
public record Lookup(Input input, Map<String, String> columns, Duration cache) {
    static Lookup read(Fields fields) {
        return new Lookup(
                Syntax.<Input>oneOf(
                        fields,
                        "keys and jdbc",
                        new Input.Keys("", ""),
                        List.of(
                                fields.optionalGroup("keys", Input::keys, "Keys of the store."),
                                fields.optionalGroup(
                                        "jdbc",
                                        table -> new Input.Jdbc(
                                                Input.connection(table), Input.table(table), Optional.empty()),
                                        "A table or a view."))),
                fields.namedValues("columns", Kinds.TEXT, "The columns, with their SQL types."),
                fields.value(
                        "cache",
                        Kinds.PERIOD_OR_NONE,
                        "0s",
                        "How long the result for a key is used again, also if it has no rows."));
    }
}
