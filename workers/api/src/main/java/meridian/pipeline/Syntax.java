package meridian.pipeline;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** The kinds of values in a pipeline file. Names are restricted, because they become parts of SQL, topics and paths. */
public final class Syntax {
    public static final Kind<String> NAME =
            Kinds.matching("[a-z][a-z0-9-]{0,39}", "up to 40 lower-case letters, digits and dashes", "orders");

    static final String IDENTIFIER = "[A-Za-z_][A-Za-z0-9_]{0,62}";
    static final Kind<String> COLUMN = Kinds.matching(IDENTIFIER, "a name of letters, digits and underscores", "id");
    static final Kind<String> TABLE =
            Kinds.matching("(%s\\.)?%<s".formatted(IDENTIFIER), "TABLE or SCHEMA.TABLE", "public.orders");
    static final Kind<String> TOPIC = Kinds.matching(
            "(?!meridian-flow|__)[\\w.-]{1,249}",
            "the name of a topic that does not begin with meridian-flow or __",
            "orders");
    static final Kind<String> PREFIX = Kinds.matching("\\P{Cc}{1,256}", "a prefix of up to 256 characters", "orders/");
    static final Kind<String> URL_PATH = Kinds.matching(
            "(?!.*\\.\\.)(/[\\w./~-]*)?(\\?[\\w.,:=&%+~-]*)?",
            "a path and query, such as /orders?state=new", "/orders");
    static final Kind<String> JSON_POINTER = Kinds.matching("(/.*)?", "a JSON pointer, such as /items", "/items");
    static final Kind<Duration> INTERVAL = Kind.of("a duration of at least 1s", "10s", text -> {
        Duration interval = Kinds.PERIOD.parser().apply(text);
        require(interval.toSeconds() > 0 && interval.toDays() < 10_000, "out of range");
        return interval;
    });

    private Syntax() {}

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
