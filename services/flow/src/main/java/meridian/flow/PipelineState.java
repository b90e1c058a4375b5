package meridian.flow;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The state of a pipeline, as {@code flow show} reports it. */
public enum PipelineState {
    /** No node has been assigned, or its node does not respond. */
    PENDING,
    STARTING,
    RUNNING,
    /** A source or a sink fails, and is retried. */
    DEGRADED,
    /** The worker has failed or cannot start, and is retried. */
    RESTARTING,
    STOPPING,
    PAUSED,
    STOPPED,
    FINISHED,
    /** It has been packaged as a jar, and only Flink knows whether that runs. */
    PACKAGED,
    /** It is not retried. */
    FAILED;

    public boolean isFailing() {
        return this == DEGRADED || this == RESTARTING || this == FAILED;
    }

    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
