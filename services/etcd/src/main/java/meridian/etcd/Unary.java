package meridian.etcd;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * One call of a unary method. It runs on the connection's event loop, and the response is sent from whichever thread
 * completes the future, without a thread hand-off.
 */
public final class Unary<Q, R> extends SingleRequestCall<Q, R> {
    private final Method<Q, R> method;
    private final UnsentResponses.Budget capacity;

    /** A method's handler. It must not block; a thrown {@link EtcdException} becomes the response. */
    public interface Method<Q, R> {
        CompletableFuture<R> call(CallContext context, Q request);
    }

    Unary(Method<Q, R> method, AuthInterceptor interceptor, ServerCall<?, R> call, Metadata credentials) {
        super(interceptor, call, credentials);
        this.method = method;
        this.capacity = interceptor.unsent().new Budget();
    }

    @Override
    protected CompletableFuture<?> begin(CallContext admitted, Q complete) {
        return method.call(admitted, complete).thenAccept(response -> {
            if (capacity.take(call, Objects.requireNonNull(response))) {
                respond(response);
            } else {
                end(CallOutcome.unknown(EtcdErrors.TOO_MANY_REQUESTS));
            }
        });
    }

    @Override
    public void onComplete() {
        capacity.leave();
    }

    @Override
    public void onCancel() {
        capacity.leave();
    }
}
