package meridian.edge.socket;

import java.time.Duration;
import java.util.Optional;
import meridian.server.EventLoops;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * Event loop settings.
 *
 * @param threads 0 for one per processor
 * @param backlogMax the accept backlog of each listening socket
 * @param silenceMax how long sent data may stay unacknowledged before the connection is dropped; if absent, the
 *     kernel's timeout of about 15 minutes
 */
public record LoopsConfig(int threads, EventLoops.Io io, int backlogMax, Optional<Duration> silenceMax) {
    private static final int THREADS_MAX = 1_024;

    public LoopsConfig {
        if (threads < 0 || threads > THREADS_MAX) {
            throw new IllegalArgumentException(
                    "threads " + threads + " is not from 0 to " + THREADS_MAX + ": 0 takes one for each processor");
        }
    }

    /** Whether threads and I/O mechanism have their defaults. */
    boolean isUsual() {
        return threads == 0 && io == EventLoops.Io.AUTO;
    }

    public static LoopsConfig read(Fields fields) {
        return new LoopsConfig(
                fields.value(
                        "threads",
                        Kinds.COUNT_OR_NONE,
                        "0",
                        "The number of event loops; 0 uses one per processor, or within a node the node's loops."),
                fields.value("io", Kind.oneOf(EventLoops.Io.class), "auto", "The kernel I/O mechanism."),
                fields.value("backlog-max", Kinds.COUNT, "4096", "The accept backlog."),
                fields.optional(
                        "silence-max",
                        Kinds.DURATION,
                        "How long sent data may stay unacknowledged before the connection is dropped."));
    }
}
