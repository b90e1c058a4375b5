package meridian.edge.guard;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** Constant-time comparison of secrets. */
final class Secrets {
    private Secrets() {}

    static boolean same(String expected, String given) {
        return MessageDigest.isEqual(expected.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }
}
