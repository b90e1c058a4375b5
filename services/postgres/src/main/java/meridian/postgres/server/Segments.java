package meridian.postgres.server;

import java.util.regex.Pattern;
import meridian.postgres.failover.Position;

/** The names of WAL segments: a timeline, and the upper half and the next byte of the first LSN. */
public final class Segments {
    /** Segments have the default size. */
    public static final long BYTES = 16 << 20;

    private static final Pattern NAME = Pattern.compile("[0-9A-F]{24}");

    private Segments() {}

    static boolean isName(String file) {
        return NAME.matcher(file).matches();
    }

    /** Returns the first LSN of a segment. */
    public static long start(String name) {
        return Position.parseLsn(name.substring(8, 16) + "/" + name.substring(22) + "000000");
    }
}
