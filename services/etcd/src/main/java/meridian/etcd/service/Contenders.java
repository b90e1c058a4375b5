package meridian.etcd.service;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.coordination.Acquisition;
import meridian.coordination.Claim;
import meridian.coordination.Hold;
import meridian.etcd.CallContext;
import meridian.etcd.CallOutcome;
import meridian.etcd.EtcdErrors;
import meridian.etcd.EtcdException;
import meridian.store.Reply;

/**
 * Shared translation between etcd's messages and the lock and election recipes.
 *
 * @param sessionEnded the error for a client whose lease expired while it waited
 */
record Contenders(Status sessionEnded) {
    /** The TTL that etcd grants if no lease is given. It is not renewed unless the client finds out its ID. */
    private static final Duration LEASE_DEFAULT = Duration.ofSeconds(60);

    private static final Bytes SEPARATOR = Bytes.utf8("/");

    /** The keys under a name, one for each holder or waiter. */
    static KeyRange keys(ByteString name) {
        return KeyRange.prefix(ByteStrings.toBytes(name.concat(ByteStrings.of(SEPARATOR))));
    }

    /** The lease that was named, or a new one. */
    CompletableFuture<Long> lease(CallContext context, long named) {
        return named != 0
                ? CompletableFuture.completedFuture(named)
                : context.store()
                        .grantLease(0, LEASE_DEFAULT)
                        .thenApply(outcome -> EtcdErrors.done(outcome).value().id());
    }

    /** The recipe writes with the node's own permissions, so the caller's are checked first. */
    <R> WaitingCall.Wait<R> enter(
            CallContext context,
            ByteString name,
            long lease,
            LongFunction<Claim<Acquisition>> enter,
            BiFunction<Hold, Reply.Header, R> response) {
        CompletableFuture<Claim<Acquisition>> claim = context.may(Permission.Action.READ_WRITE, keys(name), lease)
                .thenCompose(_ -> lease(context, lease))
                .thenApply(enter::apply);
        WaitingCall.Wait<R> wait = waiting(claim, reply -> response.apply(held(reply.value()), reply.header()));
        return new WaitingCall.Wait<>(inEtcdsWords(wait.reply()), wait.abort());
    }

    /** A call that responds when the claim completes. */
    static <T, R> WaitingCall.Wait<R> waiting(CompletableFuture<Claim<T>> claim, Function<Reply.Done<T>, R> response) {
        CompletableFuture<R> reply =
                claim.thenCompose(Claim::outcome).thenApply(outcome -> response.apply(EtcdErrors.done(outcome)));
        return new WaitingCall.Wait<>(reply, () -> claim.thenAccept(Claim::cancel));
    }

    private Hold held(Acquisition acquisition) {
        return switch (acquisition) {
            case Acquisition.Held(Hold hold) -> hold;
            case Acquisition.SessionEnded() -> throw EtcdErrors.because(sessionEnded);
            case Acquisition.GivenUp() -> throw EtcdErrors.because(Status.CANCELLED);
        };
    }

    /**
     * etcd's server calls itself as a client here, and passes on only the text of its own errors. This does the same
     * for client errors; "no leader" keeps its code, from which clients know that a retry may help.
     */
    static <R> CompletableFuture<R> inEtcdsWords(CompletableFuture<R> response) {
        return response.exceptionally(failure -> {
            CallOutcome ending = EtcdErrors.of(failure);
            throw new CompletionException(
                    new EtcdException(new CallOutcome(inEtcdsWords(ending.status()), ending.mayBeDone())));
        });
    }

    static Status inEtcdsWords(Status status) {
        if (EtcdErrors.isRefusal(status)) {
            return status;
        }
        return switch (status.getCode()) {
            case NOT_FOUND, INVALID_ARGUMENT -> Status.UNKNOWN.withDescription(status.getDescription());
            default -> status;
        };
    }
}
