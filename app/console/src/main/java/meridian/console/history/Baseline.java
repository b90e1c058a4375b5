package meridian.console.history;

import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/**
 * Baseline of a metric: its values at the same time of day on earlier days or, without those, in the last hours.
 *
 * @param days the metric over the last days
 */
record Baseline(Curve days) {
    private static final long DAY = Duration.ofDays(1).toMillis();

    /** Around the same time on other days. */
    private static final long AROUND = Duration.ofMinutes(30).toMillis();

    private static final long LAST_HOURS = Duration.ofHours(6).toMillis();

    /** Minimum number of samples for a baseline. */
    private static final int VALUES_MIN = 6;

    private static final double LOW = 0.1;
    private static final double HIGH = 0.9;

    /** The normal range. */
    record Band(float low, float high) {}

    Optional<Band> at(long time) {
        float[] found = new float[days.count()];
        int count = 0;
        for (long day = time - DAY; day >= days.span().first() - AROUND; day -= DAY) {
            count = collect(day - AROUND, day + AROUND, found, count);
        }
        if (count < VALUES_MIN) {
            long end = days.span().time(days.count() - 1);
            count = collect(end - LAST_HOURS, end, found, 0);
        }
        if (count < VALUES_MIN) {
            return Optional.empty();
        }
        Arrays.sort(found, 0, count);
        return Optional.of(new Band(quantile(found, count, LOW), quantile(found, count, HIGH)));
    }

    private int collect(long from, long to, float[] found, int before) {
        int count = before;
        int first =
                Math.clamp(Math.ceilDiv(from - days.span().first(), days.span().step()), 0, days.count());
        for (int i = first; i < days.count() && days.span().time(i) <= to; i++) {
            if (!Float.isNaN(days.get(i))) {
                found[count] = days.get(i);
                count++;
            }
        }
        return count;
    }

    private static float quantile(float[] sorted, int count, double share) {
        return sorted[(int) Math.round(share * (count - 1))];
    }
}
