package meridian.base;

import java.util.Locale;

/** Writes JSON strings for logs. */
public final class JsonText {
    private JsonText() {}

    /** Quotes and escapes the text, which is often untrusted, so that it cannot end the string or the line. */
    public static void append(StringBuilder lines, String text) {
        lines.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                lines.append('\\').append(c);
            } else if (c < ' ' || c == '\u007f' || c == '\u2028' || c == '\u2029' || Character.isSurrogate(c)) {
                lines.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                lines.append(c);
            }
        }
        lines.append('"');
    }
}
