package meridian.postgres;

import meridian.postgres.failover.Report;
import org.jspecify.annotations.Nullable;

/**
 * A replica, as its node reports it.
 *
 * @param activity such as {@code primary} or {@code cloning}
 * @param starts how often the node has started its server
 * @param lagMillis of a standby
 * @param justStarted whether its node started a short time ago, and it has not served since
 */
public record InstanceStatus(
        Report report,
        String activity,
        String error,
        String backupError,
        long starts,
        @Nullable Long lagMillis,
        long archiveDelayMillis,
        boolean justStarted) {}
