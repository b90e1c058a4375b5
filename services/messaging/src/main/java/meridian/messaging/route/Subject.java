package meridian.messaging.route;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;

/** A subject, or a pattern with wildcards. Its text has one character per byte. */
public record Subject(String text, Bytes bytes) {
    public static final Subject NONE = of("");
    public static final String INBOX = "_INBOX.";
    public static final int LENGTH_MAX = 4096;

    /** Of a pattern. It bounds the depth of the {@link SubjectTree}. */
    private static final int TOKENS_MAX = 64;

    public static Subject of(byte[] bytes) {
        return new Subject(new String(bytes, StandardCharsets.ISO_8859_1), Bytes.wrap(bytes));
    }

    public static Subject of(String unicode) {
        return of(Bytes.utf8(unicode).array());
    }

    public boolean isEmpty() {
        return text.isEmpty();
    }

    List<String> tokens() {
        return List.of(text.split("\\.", -1));
    }

    public boolean isValidPattern() {
        List<String> tokens = tokens();
        return tokens.size() <= TOKENS_MAX
                && isWellFormed()
                && !tokens.subList(0, tokens.size() - 1).contains(">");
    }

    public boolean isValidLiteral() {
        return isWellFormed() && wildcardAt() < 0;
    }

    /** Whether it has no empty token, no space and no control character. */
    public boolean isWellFormed() {
        byte last = '.';
        for (byte each : bytes.array()) {
            if ((each >= 0 && each <= ' ') || (each == '.' && last == '.')) {
                return false;
            }
            last = each;
        }
        return last != '.' && text.length() <= LENGTH_MAX;
    }

    private int wildcardAt() {
        for (int i = 0; i < text.length(); i++) {
            if ((text.charAt(i) == '*' || text.charAt(i) == '>')
                    && (i == 0 || text.charAt(i - 1) == '.')
                    && (i == text.length() - 1 || text.charAt(i + 1) == '.')) {
                return i;
            }
        }
        return -1;
    }

    /** What precedes its first wildcard, if it has one. */
    public Optional<Bytes> prefix() {
        return Optional.of(wildcardAt()).filter(at -> at >= 0).map(at -> Bytes.wrap(Arrays.copyOf(bytes.array(), at)));
    }

    /** The token after {@code _INBOX.}, unless that is a wildcard. */
    public Optional<String> inbox() {
        return text.startsWith(INBOX) && wildcardAt() != INBOX.length()
                ? Optional.of(tokens().get(1))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return bytes.toUtf8();
    }
}
