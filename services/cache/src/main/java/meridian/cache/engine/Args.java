package meridian.cache.engine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A command as its name and arguments. */
public final class Args {
    /** What a word takes in memory besides its bytes. */
    public static final int OVERHEAD = 32;

    private Args() {}

    /** What they take in memory. */
    public static long bytes(byte @Nullable [][] args) {
        long bytes = 0;
        for (int i = 0; args != null && i < args.length; i++) {
            bytes += args[i].length + OVERHEAD;
        }
        return bytes;
    }

    /** @param parts bytes, or what is written as a text */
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
