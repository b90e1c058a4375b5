package meridian.edge.service;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Load shedding priorities: which requests are refused first near a limit.
 *
 * @param header holds {@code low}, {@code normal} or {@code high}; if absent all requests are equal
 * @param lowPercent the share of a limit available to low-priority requests
 * @param normalPercent the share of a limit available to normal requests
 */
public record PriorityConfig(Optional<String> header, int lowPercent, int normalPercent) {
    /** The share of requests that may use the whole limit. */
    static final int ALL = 100;

    public PriorityConfig {
        if (lowPercent > normalPercent) {
            throw new IllegalArgumentException(
                    "low " + lowPercent + " exceeds normal " + normalPercent + ": low requests are refused first");
        }
    }

    public static PriorityConfig read(Fields fields) {
        return new PriorityConfig(
                fields.optional(
                        "header",
                        Kinds.TEXT,
                        "The header with a request's priority (low, normal or high); if absent all are equal."),
                fields.value("low", Kinds.PERCENT, "70", "The share of each limit available to low-priority requests."),
                fields.value("normal", Kinds.PERCENT, "90", "The share of each limit available to normal requests."));
    }

    /** The percentage of each limit available to a request with these headers. */
    int share(HttpHeaders headers) {
        if (header.isEmpty()) {
            return ALL;
        }
        String priority = headers.get(header.get());
        if ("high".equalsIgnoreCase(priority)) {
            return ALL;
        }
        return "low".equalsIgnoreCase(priority) ? lowPercent : normalPercent;
    }
}
