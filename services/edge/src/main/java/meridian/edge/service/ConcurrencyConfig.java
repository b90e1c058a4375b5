package meridian.edge.service;

import java.time.Duration;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Adaptive concurrency limit: it falls when latency rises.
 *
 * @param window how long latencies are sampled before the limit is updated
 * @param tolerance the multiple of the lowest latency above which the limit falls
 */
public record ConcurrencyConfig(int limitMin, int limitMax, Duration window, double tolerance) {
    public ConcurrencyConfig {
        if (limitMin > limitMax) {
            throw new IllegalArgumentException("limit-min " + limitMin + " exceeds limit-max " + limitMax
                    + ": lower the first or raise the second");
        }
        if (tolerance < 1) {
            throw new IllegalArgumentException(
                    "tolerance " + tolerance + " is below the lowest latency: choose 1 or more, such as 1.5");
        }
    }

    public static ConcurrencyConfig read(Fields fields) {
        return new ConcurrencyConfig(
                fields.value("limit-min", Kinds.COUNT, "10", "The limit never falls below this."),
                fields.value("limit-max", Kinds.COUNT, "1000", "The limit never rises above this."),
                fields.value(
                        "window",
                        Kinds.DURATION,
                        "200ms",
                        "How long latencies are sampled before the limit is updated."),
                fields.value(
                        "tolerance",
                        Kinds.FACTOR,
                        "1.5",
                        "Tolerated latency as a multiple of the lowest one; above it the limit falls."));
    }
}
