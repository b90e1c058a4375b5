package meridian.bench.report;

import java.util.Map;

/**
 * One line of the comparison: the metric, its unit, and the project's goal.
 *
 * @param goal relative to the first peer
 * @param otherGoals relative to other peers, by name
 */
public record Measure(String name, Quantity quantity, Goal goal, Map<String, Goal> otherGoals) {
    public Measure {
        otherGoals = Map.copyOf(otherGoals);
    }

    public Measure(String name, Quantity quantity, Goal goal) {
        this(name, quantity, goal, Map.of());
    }

    /** The metric that is compared. */
    public enum Quantity {
        OPERATIONS_PER_SECOND("operations per second"),
        MEDIAN_MILLIS("median latency in ms"),
        TAIL_MILLIS("99.9th percentile in ms"),
        CPU_MICROS("CPU µs per operation"),
        KILOBYTES("KiB per connection"),
        SECONDS("seconds");

        private final String title;

        Quantity(String title) {
            this.title = title;
        }

        String title() {
            return title;
        }
    }
}
