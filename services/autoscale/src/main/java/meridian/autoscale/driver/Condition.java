package meridian.autoscale.driver;

import com.fasterxml.jackson.annotation.JsonValue;
import meridian.server.config.Kind;

/** The state of a target in a region, and its explanation. */
public record Condition(State state, String reason) {
    public enum State {
        STEADY,
        SCALING,
        /** Instances are being replaced. */
        UPDATING,
        PAUSED,
        /** The load needs more than the maximum. */
        LIMITED,
        /** It has no controller yet, or a signal has not been sampled yet. */
        PENDING,
        SIGNAL_MISSING,
        CRASH_LOOP,
        QUOTA_EXCEEDED,
        DRIVER_TIMEOUT,
        DRIVER_FAILED,
        PERMISSION_DENIED,
        /** No node of the region can make decisions. */
        UNAVAILABLE;

        public boolean isFailing() {
            return compareTo(SIGNAL_MISSING) >= 0;
        }

        @JsonValue
        public String label() {
            return Kind.written(this);
        }
    }
}
