package meridian.net;

import java.time.Duration;

/**
 * Traffic shaping of this node's outbound traffic to one peer, to simulate regions on one machine and to test faults.
 *
 * @param delay added to every frame
 * @param jitter maximum additional random delay; order is preserved
 * @param cut drops all outbound traffic, while inbound traffic still arrives
 */
public record LinkShape(Duration delay, Duration jitter, boolean cut) {
    /** No shaping. */
    public static final LinkShape NONE = new LinkShape(Duration.ZERO, Duration.ZERO, false);

    public LinkShape {
        if (delay.isNegative() || jitter.isNegative()) {
            throw new IllegalArgumentException(
                    "a delay of " + delay + " with a jitter of " + jitter + " is not possible: use zero or more");
        }
    }

    public static LinkShape delayed(Duration delay, Duration jitter) {
        return new LinkShape(delay, jitter, false);
    }

    public static LinkShape severed() {
        return new LinkShape(Duration.ZERO, Duration.ZERO, true);
    }

    boolean delays() {
        return delay.isPositive() || jitter.isPositive();
    }
}
