package meridian.store.lease;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import meridian.access.Caller;
import meridian.base.Backoff;
import meridian.base.Bytes;
import meridian.base.Limit;
import meridian.base.Outcome.Refusal;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.raft.Replicator;
import meridian.store.Reader;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.StoreError;
import meridian.store.Submitter;
import meridian.store.Threads;
import meridian.store.apply.StoreAuthorizer;
import meridian.store.lease.LeaseRpc.LeaseResponse;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.state.View;
import org.jspecify.annotations.Nullable;

/** Client lease requests on any node: writes go through the log, the rest to the {@link LeaseKeeper}. */
public final class LeaseRequests implements AutoCloseable {
    private final Replicator replicator;
    private final Submitter submitter;
    private final Reader reader;
    private final StoreConfig config;
    private final Ticker ticker;
    private final Threads threads;
    private final Randomness randomness;
    private final Backoff backoff;
    private final Set<PendingRequest> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    public LeaseRequests(
            Replicator replicator,
            Submitter submitter,
            Reader reader,
            StoreConfig config,
            Ticker ticker,
            Threads threads,
            Randomness randomness) {
        this.replicator = replicator;
        this.submitter = submitter;
        this.reader = reader;
        this.config = config;
        this.ticker = ticker;
        this.threads = threads;
        this.randomness = randomness;
        this.backoff =
                new Backoff(config.requests().backoffMin(), config.requests().backoffMax(), randomness);
    }

    public CompletableFuture<Reply<Store.Lease>> grant(Caller caller, long id, Duration timeToLive) {
        StoreCommand.GrantLease grant = grant(id, timeToLive, config.leases(), randomness);
        if (grant.seconds() > StoreConfig.Leases.SECONDS_MAX) {
            return CompletableFuture.completedFuture(
                    new Reply.Refused<>(new StoreError.LeaseTooLong(grant.seconds(), StoreConfig.Leases.SECONDS_MAX)));
        }
        return submitter.submit(StoreCodec.encode(grant.from(caller)), ResultCodec.LEASE);
    }

    /** @param id 0 for a random positive one; among 2^63 values a collision check is unnecessary */
    public static StoreCommand.GrantLease grant(
            long id, Duration timeToLive, StoreConfig.Leases limits, Randomness randomness) {
        return new StoreCommand.GrantLease(
                id == 0 ? Math.max(1, randomness.nextLong() >>> 1) : id,
                Math.max(timeToLive.toSeconds(), limits.timeToLiveMin().toSeconds()));
    }

    public CompletableFuture<Reply<Store.Lease>> keepAlive(long id) {
        return request(new LeaseRpc.Renew(id), time -> reader.done(new Store.Lease(id, time)));
    }

    public CompletableFuture<Reply<Store.LeaseStatus>> status(Caller caller, long id, boolean withKeys) {
        return reader.linearizable(!withKeys, view -> found(view, caller, id, withKeys))
                .thenCompose(reply -> switch (reply) {
                    case Reply.Done<Found>(Found found, Reply.Header header) ->
                        request(
                                new LeaseRpc.Remaining(id),
                                rest -> new Reply.Done<>(
                                        new Store.LeaseStatus(id, found.lease.timeToLive(), rest, found.keys), header));
                    case Reply<Found> failed -> CompletableFuture.completedFuture(failed.failure());
                });
    }

    private static Reply<Found> found(View view, Caller caller, long id, boolean withKeys) {
        StoreAuthorizer authorizer = view.authorizer(caller);
        return Reply.unless(authorizer.login(), () -> {
            Reply<List<Bytes>> keys = withKeys ? view.leaseKeys(id) : new Reply.Done<>(List.of(), Reader.header(view));
            return keys instanceof Reply.Done<List<Bytes>> done
                    ? Reply.unless(authorizer.reading(done.value()), () -> found(view, id, done.value()))
                    : keys.failure();
        });
    }

    private static Reply<Found> found(View view, long id, List<Bytes> keys) {
        return view.lease(id)
                .<Reply<Found>>map(lease -> new Reply.Done<>(new Found(lease, keys), Reader.header(view)))
                .orElseGet(() -> new Reply.Refused<>(new StoreError.LeaseNotFound(id)));
    }

    public CompletableFuture<Reply<List<Long>>> list(Caller caller) {
        return reader.linearizable(
                false,
                view -> view.authorizer(caller)
                        .login()
                        .<Reply<List<Long>>>map(Reply.Refused::new)
                        .orElseGet(() -> new Reply.Done<>(
                                view.leases().stream().map(Store.Lease::id).toList(), Reader.header(view))));
    }

    private <T> CompletableFuture<Reply<T>> request(LeaseRpc question, Function<Duration, Reply<T>> ifAlive) {
        Limit limit = config.leases().questions();
        if (closed || !limit.allows(open.size() + 1L)) {
            return CompletableFuture.completedFuture(
                    closed
                            ? Reply.notApplied(Refusal.STOPPED, "the node is stopping")
                            : new Reply.Refused<>(new StoreError.TooManyRequests(limit)));
        }
        PendingRequest requesting = new PendingRequest(
                question, ticker.nanos() + config.requests().timeout().toNanos());
        open.add(requesting);
        requesting.attempt();
        return requesting.response.thenApply(response -> switch (response) {
            case LeaseResponse.Alive(Duration time) -> ifAlive.apply(time);
            case LeaseResponse.Ended() -> new Reply.Refused<>(new StoreError.LeaseNotFound(question.id()));
            case LeaseResponse.NotLeading() -> Reply.notApplied(Refusal.NO_LEADER, "no leader knows the lease");
        });
    }

    @Override
    public void close() {
        closed = true;
        open.forEach(requesting -> requesting.abort());
    }

    private record Found(Store.Lease lease, List<Bytes> keys) {}

    /** A request that is retried until a leader responds. It is idempotent. */
    private final class PendingRequest {
        private final LeaseRpc question;
        private final long deadlineNanos;
        private final CompletableFuture<LeaseResponse> response = new CompletableFuture<>();
        private int attempts;

        PendingRequest(LeaseRpc question, long deadlineNanos) {
            this.question = question;
            this.deadlineNanos = deadlineNanos;
        }

        void attempt() {
            attempts++;
            replicator.callLeader(question.encode()).whenComplete((responded, _) -> attempted(responded));
        }

        private void attempted(@Nullable Bytes bytes) {
            LeaseResponse given = bytes == null ? new LeaseResponse.NotLeading() : LeaseRpc.decodeResponse(bytes);
            if (!(given instanceof LeaseResponse.NotLeading)) {
                open.remove(this);
                response.complete(given);
            } else if (closed || ticker.nanos() - deadlineNanos >= 0) {
                abort();
            } else {
                threads.later(backoff.pause(attempts), this::attempt);
            }
        }

        void abort() {
            open.remove(this);
            response.complete(new LeaseResponse.NotLeading());
        }
    }
}
