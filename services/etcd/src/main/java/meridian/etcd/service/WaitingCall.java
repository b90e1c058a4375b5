package meridian.etcd.service;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.CallOutcome;
import meridian.etcd.EtcdErrors;
import meridian.etcd.RequestListener;
import meridian.etcd.ServedMethod;
import meridian.etcd.Unary;
import org.jspecify.annotations.Nullable;

/**
 * A unary method that may wait as long as another client holds a lock. Unlike a {@link Unary} one it counts as a
 * stream, and closes when its client disconnects or the node stops, which cancels the wait.
 */
final class WaitingCall<Q, R> extends RequestListener<Q> implements OpenStream {
    private final Method<Q, R> method;
    private final AuthInterceptor interceptor;
    private final ServerCall<?, R> call;
    private final boolean requiresLeader;

    /** Kept only until the caller is known: they would otherwise stay in memory for the whole call. */
    private Metadata headers;

    private final OpenStreams streams;

    /** Guards the fields below. */
    private final ReentrantLock lock = new ReentrantLock();

    private @Nullable Q request;
    private @Nullable Wait<R> wait;
    private volatile @Nullable CallContext context;
    private boolean over;

    private WaitingCall(
            Method<Q, R> method,
            AuthInterceptor interceptor,
            ServerCall<?, R> call,
            Metadata headers,
            OpenStreams streams) {
        this.method = method;
        this.interceptor = interceptor;
        this.call = call;
        this.headers = headers;
        this.requiresLeader = LeaderWatch.isDemandedBy(headers);
        this.streams = streams;
    }

    /** A method's handler. It must not block. */
    interface Method<Q, R> {
        Wait<R> call(CallContext context, Q request);
    }

    /** @param abort cancels the wait soon; may be called after it has completed */
    record Wait<R>(CompletableFuture<R> reply, Runnable abort) {}

    static <Q, R> ServedMethod.Opening<Q, R> opening(
            Method<Q, R> method, AuthInterceptor interceptor, OpenStreams streams) {
        return (call, headers) -> {
            var waiting = new WaitingCall<>(method, interceptor, call, headers, streams);
            if (interceptor.refuses(headers)) {
                waiting.end(EtcdErrors.NO_LEADER);
            } else if (streams.admit(waiting)) {
                // A second message would be a client error, which is only detected by requesting it.
                call.request(2);
            } else {
                waiting.end(EtcdErrors.TOO_MANY_REQUESTS);
            }
            return waiting;
        };
    }

    @Override
    public boolean requiresLeader() {
        return requiresLeader;
    }

    @Override
    public Optional<CallContext> context() {
        return Optional.ofNullable(context);
    }

    @Override
    public void onMessage(Q message) {
        if (request == null) {
            request = message;
        } else {
            end(Status.INTERNAL.withDescription("a second request where one was expected"));
        }
    }

    @Override
    public void onHalfClose() {
        Q complete = request;
        if (complete == null) {
            end(Status.INTERNAL.withDescription("the stream ended before the request"));
        } else if (!streams.admitRequest(this, (MessageLite) complete)) {
            end(EtcdErrors.TOO_MANY_REQUESTS);
        } else if (!isOver()) {
            begin(complete);
        }
    }

    private boolean isOver() {
        lock.lock();
        try {
            return over;
        } finally {
            lock.unlock();
        }
    }

    private void begin(Q complete) {
        Metadata known = headers;
        headers = new Metadata();
        interceptor.admit(call, known).whenComplete((admitted, error) -> {
            if (admitted == null || error != null) {
                end(EtcdErrors.of(error == null ? new IllegalStateException("the call was not admitted") : error));
            } else {
                context = admitted;
                begin(admitted, complete);
            }
        });
    }

    private void begin(CallContext admitted, Q complete) {
        Wait<R> begun;
        try {
            begun = method.call(admitted, complete);
        } catch (RuntimeException e) {
            end(EtcdErrors.of(e));
            return;
        }
        boolean late;
        lock.lock();
        try {
            wait = begun;
            late = over;
        } finally {
            lock.unlock();
        }
        if (late) {
            begun.abort.run();
        }
        begun.reply.whenComplete(this::respond);
    }

    private void respond(@Nullable R response, @Nullable Throwable failure) {
        if (response == null) {
            end(EtcdErrors.of(failure == null ? new IllegalStateException("a method returned no response") : failure));
        } else if (finish()) {
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
            close(CallOutcome.OK);
        }
    }

    /** A started wait is canceled asynchronously; its outcome is not awaited. */
    @Override
    public void end(Status status) {
        end(context == null ? CallOutcome.refused(status) : CallOutcome.unknown(status));
    }

    private void end(CallOutcome ending) {
        if (finish()) {
            close(ending);
            abort();
        }
    }

    private void close(CallOutcome ending) {
        interceptor.close(call, Optional.ofNullable(context), Optional.ofNullable(request), ending);
    }

    private void abort() {
        Wait<R> begun;
        lock.lock();
        try {
            begun = wait;
        } finally {
            lock.unlock();
        }
        if (begun != null) {
            begun.abort.run();
        }
    }

    @Override
    public void onCancel() {
        end(Status.CANCELLED);
    }

    /** True for the first caller only. */
    private boolean finish() {
        lock.lock();
        try {
            if (over) {
                return false;
            }
            over = true;
        } finally {
            lock.unlock();
        }
        streams.left(this);
        return true;
    }
}
