package meridian.time.ptp;

/**
 * The four timestamps of a Sync and a Delay_Req: the master's in Unix nanoseconds (UTC), ours on the monotonic clock.
 */
public record DelayMeasurement(long sent, Stamp observed, Stamp left, long received, Announce master) {
    /** The round-trip delay. */
    public long delay() {
        return received - sent - (left.tick() - observed.tick());
    }
}
