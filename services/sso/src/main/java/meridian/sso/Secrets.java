package meridian.sso;

import java.util.HexFormat;
import meridian.base.Hashes;
import meridian.base.Randomness;
import meridian.server.Json;

/** Creates random secrets, and the values that are derived from them. */
public final class Secrets {
    private static final int BYTES = 32;

    private Secrets() {}

    public static String random(Randomness randomness) {
        return HexFormat.of().formatHex(randomness.nextBytes(BYTES));
    }

    static String hash(String... parts) {
        return HexFormat.of().formatHex(Hashes.sha256().digest(Json.encode(parts)));
    }
}
