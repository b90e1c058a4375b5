package meridian.postgres;

import java.time.Duration;

/**
 * Decides how long a standby must keep up before the primary returns to it. Each attempt interrupts the clients, so the delay doubles
 * until a whole delay has passed without the need for another.
 */
final class FailbackDelay {
    private static final int DOUBLINGS_MAX = 6;

    private int doublings;

    Duration of(Duration configured) {
        return configured.multipliedBy(1L << doublings);
    }

    /** Records the decision that was taken once the delay had passed. */
    void elapsed(boolean switchesOver) {
        doublings = switchesOver ? Math.min(doublings + 1, DOUBLINGS_MAX) : 0;
    }
}
