package meridian.telemetry.api;

/** How the points of a metric's series within one step of time become one value. */
public enum Statistic {
    /** The increase per second of a counter, or of a histogram's count. */
    RATE,
    INCREASE,
    /** The sum of each series' last value. */
    SUM,
    /** The mean of each series' last value, or of a histogram's observations. */
    AVG,
    MIN,
    MAX,
    P50,
    P90,
    P95,
    P99;

    public boolean isPercentile() {
        return compareTo(P50) >= 0;
    }

    /** Returns a percentile's fraction, such as 0.95. */
    public double quantile() {
        return Integer.parseInt(name().substring(1)) / 100.0;
    }
}
