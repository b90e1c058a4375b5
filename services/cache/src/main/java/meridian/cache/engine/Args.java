package meridian.cache.engine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Helpers for a command as an array of name and arguments. */
public final class Args {
    /** Memory overhead per argument. */
    public static final int OVERHEAD = 32;

    private Args() {}

    /** Their memory usage. */
    public static long bytes(byte @Nullable [][] args) {
        long bytes = 0;
        for (int i = 0; args != null && i < args.length; i++) {
            bytes += args[i].length + OVERHEAD;
        }
        return bytes;
    }

    /** @param parts byte arrays, or objects that are converted to text */
    public static byte[][] of(Object... parts) {
        byte[][] args = new byte[parts.length][];
        Arrays.setAll(
                args,
                i -> parts[i] instanceof byte[] bytes
                        ? bytes
                        : parts[i].toString().getBytes(StandardCharsets.ISO_8859_1));
        return args;
    }
}
