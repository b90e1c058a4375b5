package meridian.edge.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import meridian.edge.faults.FaultyOrigin.Mood;
import meridian.testkit.SeededRandomness;

/** Injects faults into one origin after another, and keeps the last one healthy. */
final class Misfortune {
    /** The delay of a slow origin. */
    static final Duration DELAY = Duration.ofMillis(50);

    private static final Duration SHORTEST = Duration.ofMillis(50);
    private static final Duration LONGEST = Duration.ofMillis(300);
    private static final CountDownLatch NEVER = new CountDownLatch(1);

    private final Testimony testimony;
    private final List<FaultyOrigin> origins;
    private final SeededRandomness randomness;

    Misfortune(Testimony testimony, List<FaultyOrigin> origins, SeededRandomness randomness) {
        this.testimony = testimony;
        this.origins = origins;
        this.randomness = randomness;
    }

    static void last(Duration length) {
        try {
            if (NEVER.await(length.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new AssertionError("what never happens has happened");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    void strike() throws IOException {
        FaultyOrigin victim = randomness.pick(origins.subList(0, origins.size() - 1));
        Mood mood = randomness.pick(List.of(Mood.values()));
        long begin = testimony.now();
        if (mood == Mood.WELL) {
            victim.kill();
            last(randomness.between(SHORTEST, LONGEST));
            victim.restart();
        } else {
            victim.feel(mood);
            last(randomness.between(SHORTEST, LONGEST));
            victim.feel(Mood.WELL);
        }
        testimony.fault(mood == Mood.WELL ? "killed" : mood.toString(), begin);
        last(SHORTEST);
    }
}
