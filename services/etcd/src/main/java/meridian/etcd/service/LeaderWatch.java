package meridian.etcd.service;

import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import meridian.etcd.EtcdErrors;
import meridian.etcd.EtcdTimes;
import meridian.raft.Replicator;
import meridian.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls whether the group has a leader. After a period without one, it closes the streams that require a leader, and
 * the node reports unhealthy. It also detects permission changes, for long-running calls.
 */
public final class LeaderWatch implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final Store store;
    private final EtcdTimes times;
    private final OpenStreams streams;
    private final HealthStatusManager health;
    private volatile boolean leaderless;
    private volatile long term;
    private long checksWithoutLeader;
    private long accessRevision;

    public LeaderWatch(Store store, EtcdTimes times, OpenStreams streams, HealthStatusManager health) {
        this.store = store;
        this.times = times;
        this.streams = streams;
        this.health = health;
    }

    /** The term at the last poll, for responses without a header from the store. */
    long term() {
        return term;
    }

    static boolean isDemandedBy(Metadata headers) {
        return "true".equals(headers.get(HAS_LEADER));
    }

    /** Whether the client requires a leader and there is none. */
    public boolean refuses(Metadata headers) {
        return leaderless && isDemandedBy(headers);
    }

    /** Must not throw: it would not be rescheduled. */
    @Override
    public void run() {
        try {
            poll();
        } catch (RuntimeException e) {
            LOG.warn("failed to check whether the group has a leader", e);
        }
    }

    private void poll() {
        long revision = store.accessRevision();
        if (revision != accessRevision) {
            accessRevision = revision;
            streams.checkPermissions();
        }
        Replicator.Status group = store.group();
        term = group.term();
        boolean led = group.leader().isPresent() && group.sinceLeaderContact().compareTo(times.leaderTimeout()) <= 0;
        checksWithoutLeader = led ? 0 : checksWithoutLeader + 1;
        leaderless =
                times.leaderCheckInterval().multipliedBy(checksWithoutLeader).compareTo(times.leaderTimeout()) >= 0;
        health.setStatus(
                HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
                leaderless ? ServingStatus.NOT_SERVING : ServingStatus.SERVING);
        if (leaderless) {
            streams.closeThoseRequiringLeader(EtcdErrors.NO_LEADER);
        }
    }
}
