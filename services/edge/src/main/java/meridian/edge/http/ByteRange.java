package meridian.edge.http;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The requested byte range of a response (RFC 9110, 14). A request for several ranges gets the whole body, as allowed. */
public sealed interface ByteRange {
    ByteRange ALL = new Whole();

    Pattern SINGLE = Pattern.compile("(?i:bytes)=\\s*(\\d*)-(\\d*)\\s*");

    /** This is more digits than any file size has, and still fits a long. */
    int DIGITS_MAX = 18;

    /** The whole file. */
    record Whole() implements ByteRange {}

    /** @param to exclusive */
    record Part(long from, long to) implements ByteRange {
        public String contentRange(long size) {
            return "bytes " + from + "-" + (to - 1) + "/" + size;
        }
    }

    /** An unsatisfiable range. */
    record Outside() implements ByteRange {}

    static ByteRange of(@Nullable String header, long size) {
        Matcher range = SINGLE.matcher(header == null ? "" : header);
        // An empty file has no ranges, so it is sent whole.
        if (size == 0 || !range.matches()) {
            return ALL;
        }
        String first = range.group(1);
        String last = range.group(2);
        if (first.isEmpty()) {
            return last.isEmpty() ? ALL : lastBytes(number(last), size);
        }
        long from = number(first);
        long to = last.isEmpty() ? size : Math.min(number(last) + 1, size);
        if (!last.isEmpty() && number(last) < from) {
            return ALL;
        }
        return from >= size ? new Outside() : new Part(from, to);
    }

    private static ByteRange lastBytes(long count, long size) {
        return count == 0 ? new Outside() : new Part(Math.max(0, size - count), size);
    }

    private static long number(String digits) {
        String plain = digits.replaceFirst("^0+(?=\\d)", "");
        return plain.length() > DIGITS_MAX ? Long.MAX_VALUE - 1 : Long.parseLong(plain);
    }
}
