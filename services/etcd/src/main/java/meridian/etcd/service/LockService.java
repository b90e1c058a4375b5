package meridian.etcd.service;

import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.etcd.jetcd.api.lock.UnlockResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.coordination.Coordination;
import meridian.coordination.Hold;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServiceBuilder;
import meridian.store.Operation;
import meridian.store.Reply;
import meridian.store.Transaction;

/** Locks. */
public record LockService(Coordination coordination, Identity identity, OpenStreams streams) {
    private static final Status SESSION_ENDED = Status.UNKNOWN.withDescription("mutex: session is expired");
    private static final Contenders CONTENDERS = new Contenders(SESSION_ENDED);

    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return new ServiceBuilder(LockGrpc.SERVICE_NAME, interceptor)
                .add(LockGrpc.getLockMethod(), WaitingCall.opening(this::lock, interceptor, streams))
                .unary(LockGrpc.getUnlockMethod(), this::unlock)
                .build();
    }

    private WaitingCall.Wait<LockResponse> lock(CallContext context, LockRequest request) {
        Bytes name = ByteStrings.toBytes(request.getName());
        return CONTENDERS.enter(
                context,
                request.getName(),
                request.getLease(),
                lease -> coordination.lock(name).acquire(lease),
                this::locked);
    }

    private LockResponse locked(Hold hold, Reply.Header header) {
        return LockResponse.newBuilder()
                .setHeader(identity.header(header))
                .setKey(ByteStrings.of(hold.key()))
                .build();
    }

    /** Any caller that knows the key may unlock, as in etcd: the request carries no fence. */
    private CompletableFuture<UnlockResponse> unlock(CallContext context, UnlockRequest request) {
        KeyRange key = KeyRange.single(ByteStrings.toBytes(request.getKey()));
        if (key.start().isEmpty()) {
            throw EtcdErrors.because(Contenders.inEtcdsWords(EtcdErrors.EMPTY_KEY));
        }
        return Contenders.inEtcdsWords(context.store()
                .transact(Transaction.of(new Operation.Delete(key, false)))
                .thenApply(outcome -> UnlockResponse.newBuilder()
                        .setHeader(identity.header(EtcdErrors.done(outcome).header()))
                        .build()));
    }
}
