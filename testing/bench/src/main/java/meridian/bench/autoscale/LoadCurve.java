package meridian.bench.autoscale;

import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import meridian.base.SplitMix;

/** Synthetic load curves, in requests per second. */
enum LoadCurve {
    /** A week: 200 at night and 1,400 at noon, 50 % more from 9:00 to 10:00, and each day up to 10 % off. */
    DAILY,
    /** A day at 300, with bursts of two to five times that: every 10 to 30 minutes, for 1 to 4, rising within 10 to 60 s. */
    BURSTY,
    /** A day on which the load jumps to a level from 200 to 2,000 every 10 to 30 minutes. */
    STEPS;

    private static final int HOUR = 3_600;
    private static final int DAY = 24 * HOUR;

    Trace trace(long seed) {
        Random random = new Random(SplitMix.mix(seed));
        NavigableMap<Long, Double> points = new TreeMap<>();
        BiConsumer<Integer, Double> add = (second, load) -> points.put(Trace.ORIGIN + second * 1000L, load);
        switch (this) {
            case DAILY -> {
                double[] days = random.doubles(7, 0.9, 1.1).toArray();
                for (int at = 0; at < days.length * DAY; at += 20) {
                    add.accept(
                            at,
                            (800 - 600 * Math.cos(2 * Math.PI * at / DAY))
                                    * (at % DAY / HOUR == 9 ? 1.5 : 1)
                                    * days[at / DAY]);
                }
            }
            case BURSTY -> {
                for (int at = 0; at < DAY; at += random.nextInt(600, 1800)) {
                    int rise = random.nextInt(10, 60);
                    int length = random.nextInt(60, 240);
                    double peak = 300 * random.nextDouble(2, 5);
                    add.accept(at, 300.0);
                    add.accept(at + rise, peak);
                    add.accept(at + rise + length, peak);
                    add.accept(at + 2 * rise + length, 300.0);
                }
            }
            case STEPS -> {
                double level = 200;
                for (int at = 0; at < DAY; at += random.nextInt(600, 1800)) {
                    add.accept(at, level);
                    level = random.nextDouble(200, 2000);
                    add.accept(at + 1, level);
                }
            }
        }
        return new Trace(points);
    }
}
