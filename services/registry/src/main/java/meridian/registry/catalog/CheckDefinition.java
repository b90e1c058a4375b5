package meridian.registry.catalog;

import java.time.Duration;

/**
 * How a check gets its status.
 *
 * @param intervalMillis for a TTL check, its TTL
 * @param deregisterAfterMillis how long it may be critical before its instance is deregistered; 0 for no limit
 */
public record CheckDefinition(
        Probe probe, long intervalMillis, long timeoutMillis, long deregisterAfterMillis, Thresholds thresholds) {

    /** The consecutive results that change the status. */
    public record Thresholds(int passing, int warning, int critical) {
        public static final Thresholds NONE = new Thresholds(0, 0, 0);
    }

    public static CheckDefinition manual(String type) {
        return new CheckDefinition(new Probe.Manual(type), 0, 0, 0, Thresholds.NONE);
    }

    public boolean isManual() {
        return probe instanceof Probe.Manual;
    }

    public Duration interval() {
        return Duration.ofMillis(intervalMillis);
    }

    public Duration timeout() {
        return Duration.ofMillis(timeoutMillis);
    }
}
