package meridian.query;

import static meridian.server.Refusal.Code.INVALID;

import java.util.BitSet;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.server.Refusal;

/**
 * Such as {@code s3://lake/orders/*.csv}.
 *
 * @param root a bucket, topic, space, connection or model
 */
record SourceUrl(String scheme, String root, String path) {
    private static final Pattern SYNTAX = Pattern.compile(
            "(s3|keys|jdbc)://([\\w.-]{1,63})(?:/(\\P{Cc}{0,1024}))?|(topic|model)://([\\w.@-]{1,249})");

    static SourceUrl parse(String url) {
        Matcher parts = SYNTAX.matcher(url);
        if (!parts.matches()) {
            throw new Refusal(
                    INVALID,
                    "Expected s3://BUCKET/PATH, topic://NAME, keys://SPACE/PREFIX, jdbc://CONNECTION/TABLE or model://NAME.");
        }
        return parts.group(1) == null
                ? new SourceUrl(parts.group(4), parts.group(5), "")
                : new SourceUrl(parts.group(1), parts.group(2), Objects.requireNonNullElse(parts.group(3), ""));
    }

    String with(String otherPath) {
        return scheme + "://" + root + "/" + otherPath;
    }

    /** The path up to its first wildcard, or as a folder if it has none. */
    String prefix() {
        String fixed = path.split("[*?]", 2)[0];
        return fixed.equals(path) && !path.isEmpty() && !path.endsWith("/") ? path + "/" : fixed;
    }

    /** Names that begin with a dot or an underscore are those of unfinished files and of markers. */
    boolean matches(String key) {
        String prefix = prefix();
        String below = "/" + key.substring(prefix.lastIndexOf('/') + 1);
        return !key.endsWith("/")
                && !below.contains("/.")
                && !below.matches("(?s).*/_[^/=]*(/.*)?")
                && (prefix.length() >= path.length()
                        || glob(path.substring(prefix.length()), key.substring(prefix.length())));
    }

    /** Tracks all positions in the text at once, because a regular expression could backtrack for hours. */
    private static boolean glob(String pattern, String text) {
        BitSet reached = new BitSet();
        reached.set(0);
        for (int at = 0; at < pattern.length() && !reached.isEmpty(); ) {
            String token = pattern.startsWith("**/", at)
                    ? "**/"
                    : pattern.startsWith("**", at) ? "**" : pattern.substring(at, at + 1);
            BitSet next = token.startsWith("*") ? (BitSet) reached.clone() : new BitSet();
            for (int i = reached.nextSetBit(0); i < text.length(); i++) {
                char character = text.charAt(i);
                if (switch (token) {
                    case "**/" -> character == '/';
                    case "**" -> true;
                    case "*" -> next.get(i) && character != '/';
                    case "?" -> reached.get(i) && character != '/';
                    default -> reached.get(i) && character == token.charAt(0);
                }) {
                    next.set(i + 1);
                }
            }
            reached = next;
            at += token.length();
        }
        return reached.get(text.length());
    }

    /** Returns the name of a source without its object name or key. */
    static String withoutPath(String name) {
        return name.replaceFirst("(?s)(://[^/]*)/.*", "$1");
    }
}
