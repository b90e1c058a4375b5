package meridian.etcd.service;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.CallOutcome;
import meridian.etcd.ServedMethod;

/** A unary call that may wait as long as another client holds a lock. Its end cancels the wait. */
final class WaitingCall<Q, R> extends LongCall<Q, R> {
    private final Method<Q, R> method;

    private WaitingCall(
            Method<Q, R> method,
            AuthInterceptor interceptor,
            ServerCall<?, R> call,
            Metadata headers,
            OpenStreams streams) {
        super(interceptor, call, headers, streams);
        this.method = method;
    }

    /** A method's handler. It must not block. */
    interface Method<Q, R> {
        Wait<R> call(CallContext context, Q request);
    }

    /** @param abort cancels the wait soon; may be called after it has completed */
    record Wait<R>(CompletableFuture<R> reply, Runnable abort) {}

    static <Q, R> ServedMethod.Opening<Q, R> opening(
            Method<Q, R> method, AuthInterceptor interceptor, OpenStreams streams) {
        return (call, headers) -> new WaitingCall<>(method, interceptor, call, headers, streams).open(headers);
    }

    @Override
    protected CompletableFuture<?> begin(CallContext admitted, Q complete) {
        Wait<R> wait = method.call(admitted, complete);
        ending.thenAccept(outcome -> {
            if (!outcome.equals(CallOutcome.OK)) {
                wait.abort.run();
            }
        });
        return wait.reply.thenAccept(this::respond);
    }

    /** A started wait is canceled asynchronously; its outcome is not awaited. */
    @Override
    public void end(Status status) {
        end(context().isEmpty() ? CallOutcome.refused(status) : CallOutcome.unknown(status));
    }
}
