package meridian.cache.script;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Lua 5.1's {@code string.format}. Bytes are held as ISO 8859-1 characters. */
final class StringFormat {
    private static final Pattern SPECIFIER =
            Pattern.compile("%([-+ #0]{0,5})(\\d{0,2})(?:\\.(\\d{0,2}))?(.?)", Pattern.DOTALL);
    private static final int DEFAULT_PRECISION = 6;

    private StringFormat() {}

    static LuaString format(Varargs arguments) {
        String format = latin(arguments.arg1());
        Matcher found = SPECIFIER.matcher(format);
        ScriptOutput out = new ScriptOutput();
        int argument = 1;
        int copied = 0;
        while (found.find()) {
            out.write(format.substring(copied, found.start()));
            copied = found.end();
            if (found.group().equals("%%")) {
                out.write('%');
            } else {
                int precision = found.group(3) == null ? -1 : Integer.parseInt("0" + found.group(3));
                Specifier specifier = new Specifier(
                        found.group(1), Integer.parseInt("0" + found.group(2)), precision, found.group(4));
                out.write(specifier.format(arguments.checkvalue(++argument)));
            }
        }
        out.write(format.substring(copied));
        return out.text();
    }

    private static String latin(LuaValue value) {
        return new String(Conversion.bytes(Library.string(value)), StandardCharsets.ISO_8859_1);
    }

    /** @param precision negative if there is none */
    private record Specifier(String flags, int width, int precision, String conversion) {
        String format(LuaValue value) {
            String text = switch (conversion) {
                case "d", "i" -> signed(Long.toString((long) value.checkdouble()), true);
                case "u" -> number("", digits(Long.toUnsignedString((long) value.checkdouble())), true);
                case "o" ->
                    number(
                            flags.contains("#") ? "0" : "",
                            digits(Long.toOctalString((long) value.checkdouble())),
                            true);
                case "x", "X" ->
                    number(flags.contains("#") ? "0x" : "", digits(Long.toHexString((long) value.checkdouble())), true);
                case "e", "E", "f", "g", "G" ->
                    signed(
                            NumberFormat.format(
                                    Character.toLowerCase(conversion.charAt(0)),
                                    value.checkdouble(),
                                    precision < 0 ? DEFAULT_PRECISION : precision),
                            false);
                case "c" -> pad(Character.toString(value.checkint() & 0xFF));
                case "s" -> pad(truncated(latin(value)));
                case "q" -> quoted(latin(value));
                default -> throw new LuaError("invalid option '%" + conversion + "' to 'format'");
            };
            return Character.isUpperCase(conversion.charAt(0)) ? text.toUpperCase(Locale.ROOT) : text;
        }

        private String signed(String number, boolean integer) {
            boolean negative = number.startsWith("-");
            String sign = negative ? "-" : flags.contains("+") ? "+" : flags.contains(" ") ? " " : "";
            String magnitude = number.substring(negative ? 1 : 0);
            return number(sign, integer ? digits(magnitude) : magnitude, integer);
        }

        /** The precision of an integer is its minimum number of digits. */
        private String digits(String magnitude) {
            return "0".repeat(Math.max(0, precision - magnitude.length())) + magnitude;
        }

        private String number(String prefix, String magnitude, boolean integer) {
            boolean zeros = flags.contains("0") && !flags.contains("-") && !(integer && precision >= 0);
            return pad(prefix
                    + "0".repeat(zeros ? Math.max(0, width - prefix.length() - magnitude.length()) : 0)
                    + magnitude);
        }

        private String truncated(String text) {
            return precision >= 0 && precision < text.length() ? text.substring(0, precision) : text;
        }

        private String pad(String text) {
            String spaces = " ".repeat(Math.max(0, width - text.length()));
            return flags.contains("-") ? text + spaces : spaces + text;
        }

        private static String quoted(String text) {
            Limits.current().reserve(4L * text.length());
            return '"'
                    + text.replace("\\", "\\\\")
                            .replace("\"", "\\\"")
                            .replace("\n", "\\\n")
                            .replace("\r", "\\r")
                            .replace("\0", "\\000")
                    + '"';
        }
    }
}
