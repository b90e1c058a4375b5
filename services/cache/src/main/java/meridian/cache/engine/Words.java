package meridian.cache.engine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A command as its name and arguments. */
public final class Words {
    /** What a word takes in memory besides its bytes. */
    public static final int OVERHEAD = 32;

    private Words() {}

    /** What they take in memory. */
    public static long bytes(byte @Nullable [][] words) {
        long bytes = 0;
        for (int i = 0; words != null && i < words.length; i++) {
            bytes += words[i].length + OVERHEAD;
        }
        return bytes;
    }

    /** @param parts bytes, or what is written as a text */
    public static byte[][] of(Object... parts) {
        byte[][] words = new byte[parts.length][];
        Arrays.setAll(
                words,
                i -> parts[i] instanceof byte[] bytes
                        ? bytes
                        : parts[i].toString().getBytes(StandardCharsets.ISO_8859_1));
        return words;
    }
}
