package meridian.edge.service;

import java.time.Duration;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Limits for the requests that wait while an autoscaled service has no endpoints. */
public record HoldConfig(int requestsMax, Duration timeout) {
    static HoldConfig read(Fields fields) {
        return new HoldConfig(
                fields.value(
                        "requests-max", Kinds.COUNT_OR_NONE, "1000", "Maximum held requests; more get status 503."),
                fields.value("timeout", Kinds.PERIOD, "30s", "How long a request is held before it gets status 503."));
    }
}
