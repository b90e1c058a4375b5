package meridian.autoscale.driver;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Optional;
import meridian.run.GroupName;
import meridian.run.InstanceStatus;
import meridian.run.Logs;
import meridian.server.config.Kind;

/** The state of a target in a region, and its explanation. */
public record Condition(State state, String reason) {
    /**
     * Adds the last line of the crashing instance to a crash loop, for a response to a client. The condition itself has no output, since it is stored and logged.
     */
    public Condition withLastLine(Logs logs, GroupName group, List<InstanceStatus> instances) {
        Optional<InstanceStatus> crashing = InstanceStatus.firstCrashing(instances);
        if (state != State.CRASH_LOOP || crashing.isEmpty()) {
            return this;
        }
        String line = logs.showLastLine(group, crashing.get().id());
        return line.isEmpty() ? this : new Condition(state, reason + " (last logged: " + line + ")");
    }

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
        /** No node of the region can make decisions, or the volume of its service is not there. */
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
