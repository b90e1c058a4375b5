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

/** What locks and elections have in common on their way between etcd's messages and the recipes. */
final class Contenders {
    /** What etcd grants who names no lease. Nobody renews it unless the client finds out which it is. */
    private static final Duration LEASE_DEFAULT = Duration.ofSeconds(60);

    private static final Bytes SEPARATOR = Bytes.utf8("/");

    private final Status sessionEnded;

    /** @param sessionEnded what a client hears whose lease ended while it waited */
    Contenders(Status sessionEnded) {
        this.sessionEnded = sessionEnded;
    }

    /** The keys under a name, one for each who holds or waits. */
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

    /** The recipe writes with the node's own rights, so the caller's are asked before it begins. */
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
        return new WaitingCall.Wait<>(inEtcdsWords(wait.answer()), wait.giveUp());
    }

    /** A call that is answered when the claim has ended. */
    static <T, R> WaitingCall.Wait<R> waiting(CompletableFuture<Claim<T>> claim, Function<Reply.Done<T>, R> response) {
        CompletableFuture<R> answer =
                claim.thenCompose(Claim::outcome).thenApply(outcome -> response.apply(EtcdErrors.done(outcome)));
        return new WaitingCall.Wait<>(answer, () -> claim.thenAccept(Claim::cancel));
    }

    private Hold held(Acquisition acquisition) {
        return switch (acquisition) {
            case Acquisition.Held(Hold hold) -> hold;
            case Acquisition.SessionEnded() -> throw EtcdErrors.because(sessionEnded);
            case Acquisition.GivenUp() -> throw EtcdErrors.because(Status.CANCELLED);
        };
    }

    /**
     * etcd's server asks itself as a client here, and passes its own errors on by their text alone. So does this for
     * mistakes; that nobody leads keeps its code, by which clients know that trying again may help.
     */
    static <R> CompletableFuture<R> inEtcdsWords(CompletableFuture<R> answer) {
        return answer.exceptionally(failure -> {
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
