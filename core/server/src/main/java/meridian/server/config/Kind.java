package meridian.server.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The value type of a key.
 *
 * @param expects the expected format with an example, for error messages
 * @param example a valid value, in file syntax
 * @param schema the type in JSON schema
 * @param choices all valid values, or none if they cannot be listed
 * @param parser throws {@link IllegalArgumentException} with the reason for an invalid value
 * @param group the top-level group that must define this name; empty if the value is not a reference
 * @param limits further keywords of JSON schema, such as {@code minimum}. They must accept all that the parser accepts
 */
public record Kind<T>(
        String expects,
        String example,
        String schema,
        List<String> choices,
        Function<String, ? extends T> parser,
        String group,
        Map<String, Object> limits) {
    /** The parts of Java's regular expressions that JavaScript's, and so those of a schema, lack by default. */
    private static final Pattern NOT_PORTABLE = Pattern.compile("\\\\[pP]|\\(\\?[a-z]|&&|[*+?}]\\+");

    public Kind(
            String expects, String example, String schema, List<String> choices, Function<String, ? extends T> parser) {
        this(expects, example, schema, choices, parser, "", Map.of());
    }

    /** Returns this kind with a keyword for its schema. It does not change the parser. */
    public Kind<T> withLimit(String keyword, Object value) {
        Map<String, Object> more = new TreeMap<>(limits);
        more.put(keyword, value);
        return new Kind<>(expects, example, schema, choices, parser, group, more);
    }

    /** Returns this kind with a regular expression for its schema, which all valid values match in whole. */
    public Kind<T> withPattern(String regex) {
        return NOT_PORTABLE.matcher(regex).find() ? this : withLimit("pattern", "^(" + regex + ")$");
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
                group,
                Map.of());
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
                group,
                limits);
    }

    /** In file syntax. */
    public static String written(Enum<?> choice) {
        return choice.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
