package meridian.pipeline;

import static meridian.server.Refusal.Code.INVALID;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.server.Refusal;

/**
 * {@code NAME} or {@code NAME@VERSION}.
 *
 * @param version 0 for the newest
 */
public record ModelName(String name, int version) {
    /** The resource kind in permissions. */
    public static final String KIND = "model";

    private static final Pattern SYNTAX = Pattern.compile("([a-z][a-z0-9_-]{0,39})(?:@([1-9]\\d{0,8}))?");

    /** In SQL. The first group is the function, and the second the model. */
    public static final Pattern CALL = Pattern.compile("\\b((?i)score|predict)\\s*\\(\\s*'(" + SYNTAX + ")'");

    public static ModelName parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new Refusal(
                    INVALID,
                    "A model's name has up to 40 lower-case letters, digits, dashes and underscores, and an optional @VERSION.");
        }
        return new ModelName(parts.group(1), parts.group(2) == null ? 0 : Integer.parseInt(parts.group(2)));
    }

    @Override
    public String toString() {
        return version == 0 ? name : name + "@" + version;
    }
}
