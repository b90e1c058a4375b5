package meridian.component;

/**
 * A chart in the console's overview. Each node records it from its metrics.
 *
 * @param name stays the same for ever: files have it
 * @param unit {@code /s}, {@code ms}, {@code B}, {@code %} or nothing
 * @param across what the figure of a cluster is made of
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

    /** How the nodes' figures become that of the cluster. */
    public enum Across {
        SUM,
        MOST;

        /** NaN is a node that says nothing. */
        public double join(double one, double other) {
            if (Double.isNaN(one) || Double.isNaN(other)) {
                return Double.isNaN(one) ? other : one;
            }
            return this == SUM ? one + other : Math.max(one, other);
        }
    }

    /** How it is found out from the node's meters. */
    public sealed interface Reading {
        /** What the meters say, all together. */
        record Now(Meters meters, double scale) implements Reading {}

        /** How often a second something happened since the last look. */
        record Rate(Meters meters) implements Reading {}

        /** How many of a hundred. */
        record Share(Meters part, Meters whole) implements Reading {}

        /** How long all but one of a hundred took, as exactly as the timers' buckets know. */
        record Slowest(Meters timers, double scale) implements Reading {}
    }
}
