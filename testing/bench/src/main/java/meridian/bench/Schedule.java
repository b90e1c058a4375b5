package meridian.bench;

import java.time.Duration;

/**
 * The number and length of the measurements.
 *
 * @param settle how long a workload runs before its window opens, so that connections and queues are full
 */
record Schedule(int rounds, Duration warmup, Duration settle, Duration window) {}
