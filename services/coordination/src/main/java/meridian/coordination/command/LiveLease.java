package meridian.coordination.command;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Remote;
import org.jspecify.annotations.Nullable;

/**
 * A lease that is kept alive through any responding node until it is closed, and the key held with it.
 *
 * <p>It counts as lost early enough before the cluster may expire it that the work under it can still be stopped: the
 * time runs from when the last confirmed renewal was sent, which is before the cluster's timer starts.
 */
final class LiveLease implements AutoCloseable {
    private static final int RENEWALS_PER_LIFE = 4;
    private static final int RETRIES_PER_LIFE = 20;
    private static final int ATTEMPTS_TO_REVOKE = 3;

    /** Fraction of the TTL; the rest is for stopping the work under the lease. */
    private static final double TRUSTED = 0.8;

    private final Remote remote;
    private final Duration timeToLive;
    private final long id;
    private final Ticker ticker = Machine.ticker();
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile long confirmedNanos;
    private volatile @Nullable KeyValue held;
    private volatile String error = "no renewal got a response";
    private int node;
    private boolean revoked;

    private LiveLease(Remote remote, Duration timeToLive, long id, long sentNanos) {
        this.remote = remote;
        this.timeToLive = timeToLive;
        this.id = id;
        this.confirmedNanos = sentNanos;
    }

    static LiveLease grant(Remote remote, Duration timeToLive) {
        long sent = Machine.ticker().nanos();
        long id = remote.with(session -> session.leases()
                .leaseGrant(LeaseGrantRequest.newBuilder()
                        .setTTL(timeToLive.toSeconds())
                        .build())
                .getID());
        LiveLease lease = new LiveLease(remote, timeToLive, id, sent);
        Thread.ofVirtual().start(lease::keepAlive);
        return lease;
    }

    long id() {
        return id;
    }

    /**
     * Sends a request that is tied to the lease, failing over to other nodes until it succeeds or the lease is lost. It
     * must be idempotent.
     */
    <T> T obtain(Function<ClusterConnection, T> request) {
        for (int attempt = 0; ; attempt++) {
            int next = attempt;
            CompletableFuture<T> response = new CompletableFuture<>();
            Thread requesting = Thread.ofVirtual().start(() -> {
                try {
                    response.complete(remote.with(next, request));
                } catch (RuntimeException e) {
                    response.completeExceptionally(e);
                }
            });
            if (!outlives(response)) {
                requesting.interrupt();
                throw new Failure("The lease was lost while waiting: " + whyLost());
            }
            try {
                return response.join();
            } catch (RuntimeException e) {
                requireRetryable(e.getCause());
                pause(timeToLive.dividedBy(RETRIES_PER_LIFE));
            }
        }
    }

    private static void requireRetryable(@Nullable Throwable problem) {
        boolean isRetryable = problem instanceof Failure
                && (!(problem.getCause() instanceof StatusRuntimeException response)
                        || response.getStatus().getCode() == Status.Code.UNAVAILABLE);
        if (!isRetryable) {
            throw problem instanceof Failure failure ? failure : new Failure("Unexpected: " + problem);
        }
    }

    /** From now on the lease also counts as lost when this key is deleted or recreated. */
    KeyValue hold(ByteString key) {
        KeyValue found = obtain(session -> read(session, key))
                .orElseThrow(() -> new Failure("Lost immediately after acquiring: the key was deleted."));
        held = found;
        return found;
    }

    private static Optional<KeyValue> read(ClusterConnection session, ByteString key) {
        return session.keys().range(RangeRequest.newBuilder().setKey(key).build()).getKvsList().stream()
                .findFirst();
    }

    /** Waits; returns false if the lease is lost before the future completes. */
    boolean outlives(CompletableFuture<?> end) {
        CompletableFuture<?> either = CompletableFuture.anyOf(end.exceptionally(_ -> null), lost);
        while (!end.isDone()) {
            long left = timeLeft().toNanos();
            if (left <= 0) {
                lost.complete("no node confirmed it in time: " + error);
            }
            if (lost.isDone()) {
                return false;
            }
            try {
                either.get(left, TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                // A renewal may have been confirmed meanwhile.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new Failure("Interrupted.", e);
            } catch (ExecutionException e) {
                throw new IllegalStateException("neither of both can fail", e);
            }
        }
        return true;
    }

    String whyLost() {
        return lost.getNow(error);
    }

    /** The grace period for work under a lost lease. */
    Duration grace() {
        return Duration.ofMillis((long) (timeToLive.toMillis() * (1 - TRUSTED) / 2));
    }

    private Duration timeLeft() {
        return Duration.ofMillis((long) (timeToLive.toMillis() * TRUSTED)).minus(ticker.since(confirmedNanos));
    }

    private void keepAlive() {
        Duration pause = timeToLive.dividedBy(RENEWALS_PER_LIFE);
        while (!pause(pause) && !lost.isDone()) {
            pause = timeToLive.dividedBy(renew() ? RENEWALS_PER_LIFE : RETRIES_PER_LIFE);
        }
    }

    private boolean renew() {
        long sent = ticker.nanos();
        try {
            long seconds = remote.with(node, session -> poll(session.within(timeToLive.dividedBy(RENEWALS_PER_LIFE))));
            if (seconds > 0) {
                confirmedNanos = sent;
            } else {
                lost.complete(seconds == 0 ? "its lease has expired" : "its key was removed");
            }
            return true;
        } catch (RuntimeException e) {
            error = String.valueOf(e.getMessage());
            node++;
            return false;
        }
    }

    /** The remaining seconds; 0 if it has expired, -1 if its key is gone. */
    private long poll(ClusterConnection session) {
        long seconds = session.renew(id);
        KeyValue expected = held;
        boolean isThere = expected == null
                || read(session, expected.getKey())
                        .filter(it -> it.getCreateRevision() == expected.getCreateRevision())
                        .isPresent();
        return seconds <= 0 || isThere ? seconds : -1;
    }

    /** True when the lease was closed meanwhile. */
    private boolean pause(Duration length) {
        try {
            return closed.await(length.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Revokes the lease, which releases its holds immediately. If no node is reachable, it expires. */
    @Override
    public synchronized void close() {
        closed.countDown();
        if (!revoked) {
            revoked = true;
            revoke();
        }
    }

    private void revoke() {
        LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
        for (int attempt = 0; attempt < ATTEMPTS_TO_REVOKE; attempt++) {
            try {
                remote.with(
                        attempt, session -> session.within(timeToLive).leases().leaseRevoke(request));
                return;
            } catch (RuntimeException e) {
                if (e.getCause() instanceof StatusRuntimeException response
                        && response.getStatus().getCode() == Status.Code.NOT_FOUND) {
                    return;
                }
            }
        }
    }
}
