package meridian.edge.guard;

import java.util.Optional;
import meridian.base.Rate;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * Rate limit settings.
 *
 * @param header identifies clients, if the limit is by header
 */
public record RateConfig(Rate rate, By by, Optional<String> header, int clientsMax) {
    static final Kind<Rate> RATE = Kind.of("a rate such as 100/s, 10/m or 5/h", "100/s", Rate::parse);

    public RateConfig {
        if ((by == By.HEADER) != header.isPresent()) {
            throw new IllegalArgumentException("by: header and header: NAME belong together; one of them is missing");
        }
    }

    /** Which requests share a limit. */
    public enum By {
        /** By client address; for IPv6 by /64 prefix, since one machine has all of it. */
        CLIENT,
        HEADER,
        ROUTE
    }

    static RateConfig read(Fields fields) {
        Rate rate = fields.value("limit", RATE, "100/s", "Allowed requests per second, minute or hour.");
        Optional<Integer> burst = fields.optional(
                "burst",
                Kinds.COUNT,
                "How many requests may arrive at once after a pause; by default the number in limit.");
        return new RateConfig(
                burst.map(rate::withBurst).orElse(rate),
                fields.value("by", Kind.oneOf(By.class), "client", "Which requests share the limit."),
                fields.optional(
                        "header",
                        Kinds.TEXT,
                        "With by: header, the header that identifies the client. Requests without it count by address."),
                fields.value(
                        "clients-max",
                        Kinds.COUNT,
                        "100000",
                        "How many clients are tracked, at 16 bytes each. If more are active, some share a limit."));
    }
}
