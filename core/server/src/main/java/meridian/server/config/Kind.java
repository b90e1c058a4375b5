package meridian.server.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * The value type of a key.
 *
 * @param expects the expected format with an example, for error messages
 * @param example a valid value, in file syntax
 * @param schema the type in JSON schema
 * @param choices all valid values, or none if they cannot be listed
 * @param parser throws {@link IllegalArgumentException} with the reason for an invalid value
 * @param group the top-level group that must define this name; empty if the value is not a reference
 */
public record Kind<T>(
        String expects,
        String example,
        String schema,
        List<String> choices,
        Function<String, ? extends T> parser,
        String group) {
    Kind(String expects, String example, String schema, List<String> choices, Function<String, ? extends T> parser) {
        this(expects, example, schema, choices, parser, "");
    }

    public static <T> Kind<T> of(String expects, String example, Function<String, ? extends T> parser) {
        return new Kind<>(expects, example, "string", List.of(), parser);
    }

    /** The values of an enum, in lower case with dashes. */
    public static <E extends Enum<E>> Kind<E> oneOf(Class<E> type) {
        List<String> choices =
                Arrays.stream(type.getEnumConstants()).map(Kind::written).toList();
        return new Kind<>("one of " + String.join(", ", choices), choices.getFirst(), "string", choices, text -> {
            if (!choices.contains(text)) {
                throw new IllegalArgumentException("no such choice");
            }
            return Enum.valueOf(type, text.toUpperCase(Locale.ROOT).replace('-', '_'));
        });
    }

    /** Also accepts an empty string, for optional values. */
    public Kind<Optional<T>> orNothing() {
        return new Kind<>(
                "nothing, or " + expects,
                example,
                schema,
                choices,
                text -> text.isEmpty() ? Optional.empty() : Optional.of(parser.apply(text)),
                group);
    }

    /** Checks a value, but returns its text, for a spec that is shown as the user wrote it. */
    public Kind<String> asWritten() {
        return new Kind<>(
                expects,
                example,
                schema,
                choices,
                text -> {
                    var _ = parser.apply(text);
                    return text;
                },
                group);
    }

    /** In file syntax. */
    public static String written(Enum<?> choice) {
        return choice.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
