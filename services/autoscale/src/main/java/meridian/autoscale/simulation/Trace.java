package meridian.autoscale.simulation;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A load curve, linear between its points.
 *
 * @param points requests per second, by Unix time in milliseconds
 */
public record Trace(NavigableMap<Long, Double> points) {
    /** A Monday, so that a trace in seconds begins a week. */
    public static final long ORIGIN = Instant.parse("2024-01-01T00:00:00Z").toEpochMilli();

    private static final Duration LENGTH_MAX = Duration.ofDays(62);

    /** Lines of {@code time,load}, after an optional header. A time is in ISO 8601, in Unix seconds, or in seconds from 0. */
    public static Trace parse(String csv) {
        NavigableMap<Long, Double> points = new TreeMap<>();
        List<String> lines = csv.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).isEmpty()
                    || (i == 0 && !Character.isDigit(lines.get(i).charAt(0)))) {
                continue;
            }
            try {
                add(points, lines.get(i).split(" *, *", -1));
            } catch (IllegalArgumentException | DateTimeParseException e) {
                throw new IllegalArgumentException(
                        "line " + (i + 1) + ": expected a later time and a load, such as 60,120.5", e);
            }
        }
        if (points.size() < 2 || points.lastKey() - points.firstKey() > LENGTH_MAX.toMillis()) {
            throw new IllegalArgumentException(
                    "a trace needs at least two points, within " + LENGTH_MAX.toDays() + " days");
        }
        return new Trace(points);
    }

    private static void add(NavigableMap<Long, Double> points, String[] cells) {
        long given = cells[0].contains("T")
                ? Instant.parse(cells[0]).toEpochMilli()
                : Math.round(Double.parseDouble(cells[0]) * 1e3);
        long millis = given < 10 * LENGTH_MAX.toMillis() ? ORIGIN + given : given;
        double load = cells.length == 2 ? Double.parseDouble(cells[1]) : -1;
        if (given < 0 || !Double.isFinite(load) || load < 0 || points.ceilingKey(millis) != null) {
            throw new IllegalArgumentException("not a point");
        }
        points.put(millis, load);
    }

    double at(long millis) {
        Map.Entry<Long, Double> before = points.floorEntry(millis);
        Map.Entry<Long, Double> after = points.higherEntry(millis);
        return before.getValue()
                + (after.getValue() - before.getValue())
                        * (millis - before.getKey())
                        / (after.getKey() - before.getKey());
    }

    public double peak() {
        return Collections.max(points.values());
    }
}
