package meridian.postgres;

import meridian.postgres.failover.Position;
import meridian.postgres.failover.Report;
import meridian.postgres.verify.Corruption;
import org.jspecify.annotations.Nullable;

/**
 * A replica, as its node reports it.
 *
 * @param activity such as {@code primary} or {@code cloning}
 * @param starts how often the node has started its server
 * @param lagMillis of a standby
 * @param justStarted whether it has not caught up since its node started, and has not waited long for an election
 * @param committed from a primary, a position that a quorum has; from any other replica, the one that the store has recorded
 */
public record InstanceStatus(
        Report report,
        String activity,
        String error,
        String backupError,
        long starts,
        @Nullable Long lagMillis,
        long archiveDelayMillis,
        boolean justStarted,
        @Nullable Position committed,
        @Nullable Corruption corruption) {
    boolean has(Corruption.Kind kind) {
        return corruption != null && corruption.kind() == kind;
    }
}
