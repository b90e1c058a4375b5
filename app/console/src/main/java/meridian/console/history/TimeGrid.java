package meridian.console.history;

import static meridian.server.Refusal.Code.INVALID;

import meridian.server.Refusal;

/**
 * Consecutive clock-aligned steps.
 *
 * @param first the end of the first step, in Unix milliseconds
 * @param step in milliseconds
 */
record TimeGrid(long first, long step, int count) {
    /** More points add no information. */
    private static final int COUNT_MAX = 2000;

    static TimeGrid of(long from, long to, long step) {
        long first = Math.ceilDiv(from, step) * step;
        long last = Math.floorDiv(to, step) * step;
        return new TimeGrid(first, step, Math.clamp((last - first) / step + 1, 0, COUNT_MAX));
    }

    TimeGrid {
        if (step <= 0 || count < 0 || count > COUNT_MAX) {
            throw new Refusal(INVALID, "invalid time range: " + count + " steps of " + step + " ms");
        }
    }

    long time(int index) {
        return first + index * step;
    }
}
