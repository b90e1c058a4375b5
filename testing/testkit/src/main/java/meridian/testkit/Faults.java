package meridian.testkit;

import java.time.Duration;

/**
 * Fault rates of a simulation; probabilities from 0 to 1.
 *
 * @param delayMax the usual maximum message delay
 * @param applyLagMax the longest a follower waits before it applies the next entry
 * @param requestLost a message to the leader is lost
 * @param replyLost the leader's reply is lost
 * @param duplicated a command arrives a second time
 * @param duplicateDelayMax the maximum delay of the duplicate
 * @param refused the leader reports overload
 */
public record Faults(
        Duration delayMax,
        Duration applyLagMax,
        double requestLost,
        double replyLost,
        double duplicated,
        Duration duplicateDelayMax,
        double refused) {
    /** No faults, but normal delays. */
    public static Faults none() {
        return new Faults(Duration.ofMillis(2), Duration.ofMillis(3), 0, 0, 0, Duration.ZERO, 0);
    }

    /** All faults occur occasionally. */
    public static Faults harsh() {
        return new Faults(Duration.ofMillis(20), Duration.ofMillis(100), 0.02, 0.03, 0.05, Duration.ofSeconds(5), 0.02);
    }
}
