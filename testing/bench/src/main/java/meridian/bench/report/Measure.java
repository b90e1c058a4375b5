package meridian.bench.report;

import java.util.Map;

/**
 * One line of the comparison: what is compared, in which unit, and what the project wants to reach.
 *
 * @param goal what is wanted next to the first peer
 * @param otherGoals what is wanted next to others, by their names
 */
public record Measure(String name, Quantity quantity, Goal goal, Map<String, Goal> otherGoals) {
    public Measure {
        otherGoals = Map.copyOf(otherGoals);
    }

    public Measure(String name, Quantity quantity, Goal goal) {
        this(name, quantity, goal, Map.of());
    }

    /** The number of a measurement that is compared. */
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
