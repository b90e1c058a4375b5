package meridian.telemetry.api;

/** A range of Unix milliseconds, without its end. */
public record TimeRange(long from, long to) {
    public static final long MINUTE = 60_000;

    /** It is a little over 120, so that an hour and a few seconds have the same step as an hour. */
    private static final int STEPS_MAX = 125;

    public long millis() {
        return to - from;
    }

    /** Returns the width of a chart's steps, which is a multiple of the unit. */
    public long step(long unit) {
        return unit * Math.ceilDiv(millis(), unit * STEPS_MAX);
    }

    /** Moves its start back to a multiple of the step, so that a chart keeps its shape when it is refreshed. */
    public TimeRange alignedTo(long step) {
        return new TimeRange(from - Math.floorMod(from, step), to);
    }
}
