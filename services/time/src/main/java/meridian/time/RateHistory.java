package meridian.time;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;

/** Derives frequency bounds from a history of intervals. */
final class RateHistory {
    private static final int MOST = 64;

    private final Deque<TimeInterval> truths = new ArrayDeque<>(MOST);

    /** The tightest rate at the moment of this interval, the newest one. */
    Rate add(TimeInterval truth) {
        if (truths.stream().anyMatch(earlier -> earlier.meet(truth).isEmpty())) {
            // The time has stepped: servers were corrected, or there was a leap second.
            truths.clear();
        }
        Rate best = truths.stream()
                .filter(earlier -> earlier.tick() < truth.tick())
                .map(earlier -> Rate.between(earlier, truth))
                .min(Comparator.comparingDouble(rate -> rate.uncertainty(truth.tick())))
                .orElse(Rate.UNKNOWN);
        if (truths.size() == MOST) {
            truths.removeFirst();
        }
        truths.addLast(truth);
        return best;
    }

    void forget() {
        truths.clear();
    }
}
