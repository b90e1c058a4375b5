package meridian.pipeline;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** The kinds of values in a pipeline file. Names are restricted, because they become parts of SQL, topics and paths. */
public final class Syntax {
    public static final Kind<String> NAME =
            matching("up to 40 lower-case letters, digits and dashes", "orders", "[a-z][a-z0-9-]{0,39}");

    static final String IDENTIFIER = "[A-Za-z_][A-Za-z0-9_]{0,62}";
    static final Kind<String> COLUMN = matching("a name of letters, digits and underscores", "id", IDENTIFIER);
    static final Kind<String> TABLE =
            matching("TABLE or SCHEMA.TABLE", "public.orders", "(%s\\.)?%<s".formatted(IDENTIFIER));
    static final Kind<String> TOPIC = matching(
            "the name of a topic that does not begin with meridian-flow or __",
            "orders",
            "(?!meridian-flow|__)[\\w.-]{1,249}");
    static final Kind<String> PREFIX = matching("a prefix of up to 256 characters", "orders/", "\\P{Cc}{1,256}");
    static final Kind<String> URL_PATH = matching(
            "a path and query, such as /orders?state=new",
            "/orders",
            "(?!.*\\.\\.)(/[\\w./~-]*)?(\\?[\\w.,:=&%+~-]*)?");
    static final Kind<String> JSON_POINTER = matching("a JSON pointer, such as /items", "/items", "(/.*)?");
    static final Kind<Duration> INTERVAL = Kind.of("a duration of at least 1s", "10s", text -> {
        Duration interval = Kinds.PERIOD.parser().apply(text);
        require(interval.toSeconds() > 0 && interval.toDays() < 10_000, "out of range");
        return interval;
    });

    private Syntax() {}

    private static Kind<String> matching(String expects, String example, String regex) {
        Pattern pattern = Pattern.compile(regex);
        return Kind.of(expects, example, text -> {
            require(pattern.matcher(text).matches(), "expected " + expects);
            return text;
        });
    }

    static void require(boolean condition, String error) {
        if (!condition) {
            throw new IllegalArgumentException(error);
        }
    }

    /** @param sample the result if no key is set */
    static <T> T oneOf(Fields fields, String keys, T sample, List<Optional<? extends T>> choices) {
        List<T> given = choices.stream().<T>flatMap(Optional::stream).toList();
        fields.check(given.size() == 1, "", "needs exactly one of " + keys);
        return given.isEmpty() ? sample : given.getFirst();
    }
}
