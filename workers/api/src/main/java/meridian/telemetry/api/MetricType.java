package meridian.telemetry.api;

import java.util.List;

/** The types of metrics. A sum that can also fall is a gauge, and an exponential histogram is stored as an ordinary one. */
public enum MetricType {
    GAUGE,
    COUNTER,
    HISTOGRAM,
    SUMMARY;

    /** Returns those that apply to it, with the default first. */
    public List<Statistic> statistics() {
        return switch (this) {
            case GAUGE -> List.of(Statistic.SUM, Statistic.AVG, Statistic.MIN, Statistic.MAX);
            case COUNTER -> List.of(Statistic.RATE, Statistic.INCREASE);
            case HISTOGRAM ->
                List.of(
                        Statistic.P95,
                        Statistic.P50,
                        Statistic.P90,
                        Statistic.P99,
                        Statistic.AVG,
                        Statistic.RATE,
                        Statistic.INCREASE);
            case SUMMARY -> List.of(Statistic.AVG, Statistic.RATE, Statistic.INCREASE);
        };
    }
}
