package meridian.time;

/**
 * Clock discipline: from one moment on, our clock runs at a rate and slews until its offset is zero. It never runs
 * backwards. It slews fast if it is known to be wrong, and slowly if it is merely off-centre.
 *
 * @param tick the moment
 * @param time its reading then
 * @param rate its frequency offset from the monotonic clock, as a fraction
 * @param gap its offset then: positive if it was behind
 * @param pace the slew rate, as a fraction of the elapsed time
 */
record ClockDiscipline(long tick, long time, double rate, long gap, double pace) {
    private static final double PACE_GENTLE = 500e-6;
    private static final double PACE_HURRIED = 0.5;

    /** If the clock is further behind than this many nanoseconds, it steps forward. */
    private static final long STEP_FROM = 1_000_000_000L;

    /** Returns a clock with this reading and no offset. */
    static ClockDiscipline from(long tick, long time) {
        return new ClockDiscipline(tick, time, 0, 0, PACE_GENTLE);
    }

    long at(long later) {
        long elapsed = Math.max(0, later - tick);
        double closed = Math.min((double) Math.abs(gap), (double) elapsed * pace);
        return time + elapsed + (long) Math.floor(elapsed * rate + Long.signum(gap) * closed);
    }

    /**
     * Returns the discipline from the interval's moment on.
     *
     * @param target where the clock should be
     */
    ClockDiscipline steered(TimeInterval truth, long target, double rate) {
        long shown = at(truth.tick());
        long off = target - shown;
        if (off > STEP_FROM) {
            return new ClockDiscipline(truth.tick(), target, rate, 0, PACE_GENTLE);
        }
        return new ClockDiscipline(truth.tick(), shown, rate, off, truth.contains(shown) ? PACE_GENTLE : PACE_HURRIED);
    }
}
