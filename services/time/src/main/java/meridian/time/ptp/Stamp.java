package meridian.time.ptp;

/**
 * A packet timestamp on our monotonic clock. A receive time is never too early, nor a transmit time too late, by more
 * than the error.
 *
 * @param ofKernel whether it is a kernel timestamp
 */
public record Stamp(long tick, long error, boolean ofKernel) {}
