package meridian.autoscale.policy;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Predicts the demand of a five-minute slot as the lower median of the same slot on the last three days, or in the last three
 * weeks. It uses the season that would have predicted the last week better, and only if that predicted the last day well.
 */
public final class Forecast {
    public static final int SLOTS_PER_DAY = 288;

    /** Three weeks, the week of the back-test, and today. */
    public static final int DAYS_KEPT = 29;

    private static final long SLOT_MILLIS = Duration.ofDays(1).toMillis() / SLOTS_PER_DAY;
    private static final int SLOTS_PER_WEEK = 7 * SLOTS_PER_DAY;
    private static final int SEASONS = 3;
    private static final double COVERAGE_MIN = 0.8;
    private static final float UNKNOWN = -1;

    private final Map<Long, float[]> days = new HashMap<>();
    private long slot;
    private DoubleSummaryStatistics samples = new DoubleSummaryStatistics();
    private int season = SLOTS_PER_DAY;
    private double error = Double.POSITIVE_INFINITY;

    /** @param errorMax the back-test's absolute error, as a share of the actual demand */
    public record Settings(Duration lead, double errorMax) {
        static Settings read(Fields fields) {
            return new Settings(
                    fields.value(
                            "lead",
                            Kinds.PERIOD_OR_NONE,
                            "1m",
                            "How early capacity is added; at least an instance's start time."),
                    fields.value(
                                    "error-max",
                                    Kinds.PERCENT,
                                    "20",
                                    "The largest error with which the back-test passes, in percent.")
                            / 100.0);
        }
    }

    /**
     * @param number since 1970, in UTC
     * @param demands the mean of each slot; negative if it is unknown
     */
    public record Day(long number, List<Float> demands) {}

    public Forecast(Collection<Day> history) {
        history.forEach(day -> IntStream.range(0, SLOTS_PER_DAY).forEach(i -> day(day.number)[i] = day.demands.get(i)));
    }

    /** Adds a sample. Returns the day to save if a slot has ended. */
    public Optional<Day> record(long unixMillis, double demand) {
        Optional<Day> changed = Optional.empty();
        if (unixMillis / SLOT_MILLIS != slot) {
            changed = samples.getCount() == 0 ? changed : Optional.of(endSlot());
            long lastDay = slot / SLOTS_PER_DAY;
            slot = unixMillis / SLOT_MILLIS;
            samples = new DoubleSummaryStatistics();
            if (slot / SLOTS_PER_DAY != lastDay) {
                days.keySet().removeIf(day -> day <= slot / SLOTS_PER_DAY - DAYS_KEPT);
                season = backTest(SLOTS_PER_WEEK, SLOTS_PER_WEEK) < backTest(SLOTS_PER_DAY, SLOTS_PER_WEEK)
                        ? SLOTS_PER_WEEK
                        : SLOTS_PER_DAY;
            }
            error = backTest(season, SLOTS_PER_DAY);
        }
        samples.accept(demand);
        return changed;
    }

    private Day endSlot() {
        float[] day = day(slot / SLOTS_PER_DAY);
        day[Math.floorMod(slot, SLOTS_PER_DAY)] = Math.round(samples.getAverage() * 100) / 100f;
        return new Day(
                slot / SLOTS_PER_DAY,
                IntStream.range(0, SLOTS_PER_DAY).mapToObj(i -> day[i]).toList());
    }

    private float[] day(long number) {
        return days.computeIfAbsent(number, _ -> {
            float[] slots = new float[SLOTS_PER_DAY];
            Arrays.fill(slots, UNKNOWN);
            return slots;
        });
    }

    /** 0 unless the back-test has passed. */
    public int size(Settings settings, long unixMillis) {
        if (error > settings.errorMax) {
            return 0;
        }
        return (int) Math.ceil(
                LongStream.rangeClosed(unixMillis / SLOT_MILLIS, (unixMillis + settings.lead.toMillis()) / SLOT_MILLIS)
                        .limit(SLOTS_PER_DAY)
                        .mapToDouble(each -> predict(each, season))
                        .reduce(0, Math::max));
    }

    public String describe(Settings settings) {
        if (Double.isInfinite(error)) {
            return "not used: the back-test needs two days of history";
        }
        return (error > settings.errorMax ? "not used: the " : "in use: the ")
                + (season == SLOTS_PER_DAY ? "daily" : "weekly") + " pattern had an error of " + Math.round(error * 100)
                + " % over the last day";
    }

    private double actual(long at) {
        float[] day = days.get(Math.floorDiv(at, SLOTS_PER_DAY));
        return day == null ? UNKNOWN : day[Math.floorMod(at, SLOTS_PER_DAY)];
    }

    private double predict(long at, int period) {
        double[] past = LongStream.rangeClosed(1, SEASONS)
                .mapToDouble(back -> actual(at - back * period))
                .filter(each -> each >= 0)
                .sorted()
                .toArray();
        return past.length == 0 ? UNKNOWN : past[(past.length - 1) / 2];
    }

    /** Infinite if less than most of a day can be compared. */
    private double backTest(int period, int slots) {
        double deviation = 0;
        double total = 0;
        int compared = 0;
        for (long at = slot - slots; at < slot; at++) {
            double predicted = actual(at) < 0 ? UNKNOWN : predict(at, period);
            if (predicted >= 0) {
                deviation += Math.abs(predicted - actual(at));
                total += actual(at);
                compared++;
            }
        }
        return compared < SLOTS_PER_DAY * COVERAGE_MIN ? Double.POSITIVE_INFINITY : deviation / Math.max(1, total);
    }
}
