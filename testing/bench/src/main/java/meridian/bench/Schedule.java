package meridian.bench;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The number and length of the measurements.
 *
 * @param settle how long a workload runs before its window opens, so that connections and queues are full
 */
record Schedule(int rounds, Duration warmup, Duration settle, Duration window) {
    /** A system without a JIT compiler only has to fill its caches and pools. */
    private static final Duration NATIVE_WARMUP_MAX = Duration.ofSeconds(10);

    /** Returns the part of a warm-up that such a system needs. */
    static Duration nativeWarmup(Duration warmup) {
        return Collections.min(List.of(warmup, NATIVE_WARMUP_MAX));
    }
}
