package meridian.edge.service;

import java.time.Duration;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Outlier detection settings: when an endpoint is temporarily ejected.
 *
 * @param interval between comparisons
 * @param unansweredMax consecutive requests without a response, or with 502, 503 or 504, that cause an ejection
 * @param errorPercent the failure rate that causes an ejection, if it is twice that of the others
 * @param slowFactor the multiple of the others' median latency that causes an ejection
 * @param requestsMin the minimum requests for evaluating errors and latency
 * @param time the first ejection time; it grows with repeated ejections
 * @param shareMax the percentage that may be ejected at once; 0 for none. At least one of two or more endpoints
 */
public record OutlierConfig(
        Duration interval,
        int unansweredMax,
        int errorPercent,
        double slowFactor,
        int requestsMin,
        Duration time,
        Duration timeMax,
        int shareMax) {
    private static final int ALL = 100;

    public OutlierConfig {
        if (time.compareTo(timeMax) > 0) {
            throw new IllegalArgumentException("time " + time.toMillis() + "ms exceeds time-max " + timeMax.toMillis()
                    + "ms: lower the first or raise the second");
        }
    }

    public static OutlierConfig read(Fields fields) {
        return new OutlierConfig(
                fields.value("interval", Kinds.DURATION, "10s", "How often the endpoints are compared."),
                fields.value(
                        "unanswered-max",
                        Kinds.COUNT,
                        "5",
                        "Consecutive failures (no response, or 502, 503, 504) after which an endpoint is ejected."),
                fields.value(
                        "errors",
                        Kinds.PERCENT,
                        "50",
                        "Percentage of failures for which an endpoint is ejected, if it is twice that of the others."),
                fields.value(
                        "slow-factor",
                        Kinds.FACTOR,
                        "5",
                        "Latency, as a multiple of the others' median, for which an endpoint is ejected."),
                fields.value(
                        "requests-min",
                        Kinds.COUNT,
                        "20",
                        "The minimum number of requests for evaluating errors and latency."),
                fields.value(
                        "time",
                        Kinds.DURATION,
                        "30s",
                        "The duration of an endpoint's first ejection; later ones are longer."),
                fields.value("time-max", Kinds.DURATION, "5m", "The longest ejection."),
                fields.value(
                        "share-max",
                        Kinds.PERCENT,
                        "30",
                        "The largest percentage of endpoints that may be ejected at the same time; 0 for none."));
    }

    /** How many of this many endpoints may be ejected. */
    int most(int endpoints) {
        return endpoints < 2 || shareMax == 0 ? 0 : Math.max(1, endpoints * shareMax / ALL);
    }
}
