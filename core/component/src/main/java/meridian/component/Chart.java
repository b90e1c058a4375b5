package meridian.component;

/**
 * A chart in the console's overview. Each node records it from its metrics.
 *
 * @param name must never change: it is stored in files
 * @param unit {@code /s}, {@code ms}, {@code B}, {@code %} or empty
 * @param across the aggregation across nodes
 */
public record Chart(String name, String title, String unit, Across across, Reading reading) {
    public static Chart rate(String name, String title, Meters meters) {
        return new Chart(name, title, "/s", Across.SUM, new Reading.Rate(meters));
    }

    public static Chart gauge(String name, String title, String unit, Meters meters, double scale) {
        return new Chart(name, title, unit, Across.MOST, new Reading.Now(meters, scale));
    }

    public static Chart share(String name, String title, Meters part, Meters whole) {
        return new Chart(name, title, "%", Across.MOST, new Reading.Share(part, whole));
    }

    /** Aggregation of the nodes' values into the cluster's value. */
    public enum Across {
        SUM,
        MOST;

        /** NaN means that a node has no value. */
        public double join(double one, double other) {
            if (Double.isNaN(one) || Double.isNaN(other)) {
                return Double.isNaN(one) ? other : one;
            }
            return this == SUM ? one + other : Math.max(one, other);
        }
    }

    /** How the value is computed from the node's meters. */
    public sealed interface Reading {
        /** The sum of the meters' current values. */
        record Now(Meters meters, double scale) implements Reading {}

        /** Events per second since the last sample. */
        record Rate(Meters meters) implements Reading {}

        /** A percentage. */
        record Share(Meters part, Meters whole) implements Reading {}

        /** The 99th percentile, at the resolution of the timers' buckets. */
        record Slowest(Meters timers, double scale) implements Reading {}
    }
}
