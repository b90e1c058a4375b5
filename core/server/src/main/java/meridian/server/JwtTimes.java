package meridian.server;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Stream;

/** Checks the times in a JWT's claims. They are seconds, and may be any number that JSON can express. */
public final class JwtTimes {
    /** A later time overflows when it is converted to milliseconds, and may then lie in the past. */
    private static final double SECONDS_MAX = 0x1p53;

    private JwtTimes() {}

    /** Returns whether each of {@code exp}, {@code nbf} and {@code iat} is absent, or can be compared with a clock. */
    public static boolean areInRange(JsonNode claims) {
        return Stream.of("exp", "nbf", "iat")
                .allMatch(name -> Math.abs(claims.path(name).asDouble()) <= SECONDS_MAX);
    }
}
