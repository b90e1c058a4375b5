package meridian.sql.telemetry;

import java.util.HashMap;
import java.util.Map;
import meridian.telemetry.api.TimeRange;

/**
 * Limits the series of one application. A single metric gets a fifth of them, so that one bad attribute does not displace the other metrics.
 * A series that has had no point for a whole period frees its place.
 */
final class SeriesLimit {
    static final long PERIOD_MILLIS = 5 * TimeRange.MINUTE;

    private static final int SHARES = 5;

    private final Map<Long, Seen> series = new HashMap<>();
    private final Map<Integer, Integer> countsByMetric = new HashMap<>();
    private long period;

    private record Seen(int metric, long period) {}

    boolean admits(String metric, long id, long nowMillis, int max) {
        if (nowMillis / PERIOD_MILLIS > period) {
            period = nowMillis / PERIOD_MILLIS;
            series.values().removeIf(seen -> seen.period < period - 1);
            countsByMetric.clear();
            series.values().forEach(seen -> countsByMetric.merge(seen.metric, 1, Integer::sum));
        }
        if (!series.containsKey(id)) {
            if (series.size() >= max
                    || countsByMetric.getOrDefault(metric.hashCode(), 0) >= Math.ceilDiv(max, SHARES)) {
                return false;
            }
            countsByMetric.merge(metric.hashCode(), 1, Integer::sum);
        }
        series.put(id, new Seen(metric.hashCode(), period));
        return true;
    }

    int size() {
        return series.size();
    }
}
