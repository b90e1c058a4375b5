package meridian.coordination;

import java.time.Duration;
import meridian.base.Limit;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The limits of the recipes on one node. */
public record CoordinationConfig(
        int waitersMax, long lineBytesMax, int threads, int attemptsMax, Duration retryPause, Duration lagMax) {
    public static final CoordinationConfig DEFAULT = Description.defaults(CoordinationConfig::read);

    /** The section {@code coordination}. */
    public static CoordinationConfig read(Fields fields) {
        return new CoordinationConfig(
                fields.value(
                        "waiters-max",
                        Kinds.COUNT,
                        "100000",
                        "Maximum open attempts of this node's clients to get a lock or permits, win an election, or pass a latch or a barrier; and as many changes of shared values."),
                fields.value(
                        "line-bytes-max",
                        Kinds.BYTES,
                        "64MiB",
                        "Memory limit for the keys under all names at which clients of this node wait."),
                fields.value("threads", Kinds.COUNT, "2", "Threads that follow the wait queues of all names."),
                fields.value(
                        "attempts-max", Kinds.COUNT, "100", "Retries of a change that conflicts with concurrent ones."),
                fields.value(
                        "retry-pause",
                        Kinds.PERIOD,
                        "100ms",
                        "Delay before rereading a wait queue while there is no leader."),
                fields.value(
                        "lag-max",
                        Kinds.PERIOD_OR_NONE,
                        "100ms",
                        "Maximum staleness of the read that confirms a waiter's turn. `0s` contacts the leader each time, which slows down hand-overs."));
    }

    Limit waiters() {
        return new Limit("coordination.waiters-max", waitersMax);
    }

    Limit lineBytes() {
        return new Limit("coordination.line-bytes-max", lineBytesMax);
    }

    Limit attempts() {
        return new Limit("coordination.attempts-max", attemptsMax);
    }
}
