package meridian.edge.service;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Retry policy.
 *
 * @param attemptsMax per request, including the first
 * @param statuses that cause a retry on another endpoint, if the request is safe to repeat
 * @param budgetPercent the percentage of active requests that may be retries
 * @param budgetMin retries that are always allowed
 */
public record RetryConfig(
        int attemptsMax, List<Integer> statuses, int budgetPercent, int budgetMin, Optional<Hedge> hedge) {
    private static final List<Integer> STATUSES = List.of(502, 503, 504);

    public RetryConfig {
        statuses = List.copyOf(statuses);
    }

    public static RetryConfig read(Fields fields) {
        List<Integer> statuses = fields.values(
                "statuses",
                Kinds.STATUS,
                "Statuses that cause a retry on another endpoint: 502, 503 and 504 if absent.");
        return new RetryConfig(
                fields.value("attempts-max", Kinds.COUNT, "3", "Maximum attempts per request, including the first."),
                statuses.isEmpty() ? STATUSES : statuses,
                fields.value("budget", Kinds.PERCENT, "20", "The percentage of active requests that may be retries."),
                fields.value("budget-min", Kinds.COUNT_OR_NONE, "3", "Concurrent retries that are always allowed."),
                fields.optionalGroup(
                        "hedge",
                        Hedge::read,
                        "Hedging: sends the request to a second endpoint when the first is slow."));
    }

    /**
     * Hedging: a request that is safe to repeat also goes to another endpoint when the first is slow.
     *
     * @param after the delay before each further attempt
     * @param extraMax the maximum attempts besides the first
     */
    public record Hedge(Duration after, int extraMax) {
        static Hedge read(Fields fields) {
            return new Hedge(
                    fields.value("after", Kinds.DURATION, "200ms", "The delay before a hedged attempt."),
                    fields.value("extra-max", Kinds.COUNT, "1", "Maximum hedged attempts besides the first."));
        }
    }
}
