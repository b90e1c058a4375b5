package meridian.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.client.internal.Deadline;
import meridian.client.internal.DedicatedSessions;
import meridian.client.internal.DedicatedSessions.Won;
import meridian.client.internal.Idempotency;
import meridian.client.internal.PendingCall;
import meridian.client.internal.ReentrantHold;
import meridian.client.internal.Request;
import meridian.client.internal.Tasks;
import meridian.protocol.AcquireRequest;
import meridian.protocol.CoordinationGrpc;
import meridian.protocol.GetPermitsRequest;
import meridian.protocol.SetPermitsRequest;
import meridian.protocol.SetPermitsResponse;

/**
 * A fair, cluster-wide semaphore: waiters are served in arrival order, even if a later one needs fewer permits. No permit
 * is available until their number has been set.
 *
 * <pre>{@code
 * SharedSemaphore uploads = client.semaphore("uploads");
 * uploads.setPermitsIfAbsent(4);
 * try (PermitHold hold = uploads.acquire(1)) {
 *     …
 * }
 * }</pre>
 *
 * <p>Each hold has its own session. The permits of a crashed client are released when that session expires.
 */
public final class SharedSemaphore {
    /** The number of a session's only attempt, which makes it safe to retry. */
    private static final int ONLY_ATTEMPT = 1;

    private final Bytes name;
    private final DedicatedSessions places;

    SharedSemaphore(Bytes name, DedicatedSessions places) {
        this.name = name;
        this.places = places;
    }

    /**
     * The permit counts.
     *
     * @param total 0 if not set yet
     * @param available the free permits; negative if more are held than the current total
     */
    public record Permits(int total, int available) {}

    /** Returns the semaphore's name. */
    public Bytes name() {
        return name;
    }

    /** Sets the number of permits unless it is already set. True if it did. */
    public boolean setPermitsIfAbsent(int permits) {
        return setting(permits, true).now();
    }

    /** Sets the number of permits. Current holders keep theirs, even beyond that. */
    public void setPermits(int permits) {
        setting(permits, false).now();
    }

    private PendingCall<SetPermitsRequest, SetPermitsResponse, Boolean> setting(int permits, boolean onlyIfAbsent) {
        SetPermitsRequest message = SetPermitsRequest.newBuilder()
                .setName(name.wire())
                .setPermits(permits)
                .setOnlyIfAbsent(onlyIfAbsent)
                .build();
        return places.calls()
                .call(Request.of(
                        CoordinationGrpc.getSetPermitsMethod(),
                        message,
                        Idempotency.WRITE,
                        SetPermitsResponse::getSet));
    }

    /** Returns the total and available permits. */
    public Permits permits() {
        GetPermitsRequest message =
                GetPermitsRequest.newBuilder().setName(name.wire()).build();
        return places.calls()
                .call(Request.of(
                        CoordinationGrpc.getGetPermitsMethod(),
                        message,
                        Idempotency.READ,
                        response -> new Permits(response.getPermits(), response.getAvailable())))
                .now();
    }

    /** Waits until the permits are held. An interrupt cancels the wait, and leaves nothing in the queue. */
    public PermitHold acquire(int permits) throws InterruptedException {
        return acquire(permits, Deadline.none())
                .orElseThrow(() -> new IllegalStateException("an unbounded wait timed out"));
    }

    /** Acquires the permits if they are available and there are no waiters. */
    public Optional<PermitHold> tryAcquire(int permits) {
        return places.acquireNow(demand(permits)).map(this::begin);
    }

    /** Acquires permits like {@link #acquire}. The result is empty if the timeout expires first. */
    public Optional<PermitHold> tryAcquire(int permits, Duration timeout) throws InterruptedException {
        return acquire(permits, Deadline.in(timeout));
    }

    /** Runs {@link #acquire} asynchronously. Canceling the future cancels the wait. */
    public CompletableFuture<PermitHold> acquireAsync(int permits) {
        return Tasks.start(places.calls().executor(), () -> acquire(permits), PermitHold::close);
    }

    /** Acquires all available permits. Empty if there are none. */
    public Optional<PermitHold> drain() {
        return places.drain(name.wire()).map(this::begin);
    }

    private Optional<PermitHold> acquire(int permits, Deadline deadline) throws InterruptedException {
        return places.acquire(demand(permits), deadline).map(this::begin);
    }

    private AcquireRequest demand(int permits) {
        return AcquireRequest.newBuilder()
                .setName(name.wire())
                .setPermits(
                        AcquireRequest.Permits.newBuilder().setCount(permits).setAttempt(ONLY_ATTEMPT))
                .build();
    }

    private PermitHold begin(Won won) {
        ReentrantHold holding = new ReentrantHold(places.calls(), won.ticket(), null, new WithSession());
        holding.begin();
        return new PermitHold(holding, won.permits());
    }

    /** Permits end with their session, and it with them. */
    private static final class WithSession implements ReentrantHold.Release {
        @Override
        public boolean release(ReentrantHold holding) {
            return holding.ticket().session().endQuietly();
        }

        @Override
        public void lost(ReentrantHold holding) {
            Session session = holding.ticket().session();
            session.end(Deadline.in(session.lease().timeToLive()));
        }

        @Override
        public void noticed(ReentrantHold holding) {
            // There is nothing else to notify.
        }
    }
}
