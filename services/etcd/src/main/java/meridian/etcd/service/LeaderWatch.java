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
 * Looks now and then whether the group has a leader. When it has had none for a while, the streams of clients that
 * demand one end, and the node's health says so. It sees too when permissions have changed, for calls that go on.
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

    /** The term of the last look, for answers that the store gives no header for. */
    long term() {
        return term;
    }

    static boolean isDemandedBy(Metadata headers) {
        return "true".equals(headers.get(HAS_LEADER));
    }

    /** Does the client want no service without a leader, and is there none? */
    public boolean refuses(Metadata headers) {
        return leaderless && isDemandedBy(headers);
    }

    /** Goes on whatever happens: nobody would start it again. */
    @Override
    public void run() {
        try {
            poll();
        } catch (RuntimeException e) {
            LOG.warn("could not see whether the group has a leader", e);
        }
    }

    private void poll() {
        Store.StoreStatus status = store.status();
        if (status.accessRevision() != accessRevision) {
            accessRevision = status.accessRevision();
            streams.checkPermissions();
        }
        Replicator.Status group = status.group();
        term = group.term();
        boolean led = group.leader().isPresent() && group.sinceLeaderHeard().compareTo(times.leaderTimeout()) <= 0;
        checksWithoutLeader = led ? 0 : checksWithoutLeader + 1;
        leaderless =
                times.leaderCheckInterval().multipliedBy(checksWithoutLeader).compareTo(times.leaderTimeout()) >= 0;
        health.setStatus(
                HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
                leaderless ? ServingStatus.NOT_SERVING : ServingStatus.SERVING);
        if (leaderless) {
            streams.endThoseThatDemandLeader(EtcdErrors.NO_LEADER);
        }
    }
}
