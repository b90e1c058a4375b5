package meridian.etcd;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves a unary method. It runs on the connection's event loop, and the response is sent from whichever thread
 * completes the future, without a thread hand-off.
 */
public final class Unary<Q, R> implements ServedMethod.Opening<Q, R> {
    private final Method<Q, R> method;
    private final AuthInterceptor interceptor;
    private final boolean unauthenticated;

    public Unary(Method<Q, R> method, AuthInterceptor interceptor) {
        this(method, interceptor, false);
    }

    private Unary(Method<Q, R> method, AuthInterceptor interceptor, boolean unauthenticated) {
        this.method = method;
        this.interceptor = interceptor;
        this.unauthenticated = unauthenticated;
    }

    /** A method without authentication: clients log in again while still sending their expired token. */
    public static <Q, R> Unary<Q, R> unauthenticated(Method<Q, R> method, AuthInterceptor interceptor) {
        return new Unary<>(method, interceptor, true);
    }

    /** An admin-only method, which must deny other callers before it validates their request. */
    public static <Q, R> Unary<Q, R> forAdmins(Method<Q, R> method, AuthInterceptor interceptor) {
        return new Unary<>((context, request) -> context.asAdmin(() -> method.call(context, request)), interceptor);
    }

    /** A method's handler. It must not block; a thrown {@link EtcdException} becomes the response. */
    public interface Method<Q, R> {
        CompletableFuture<R> call(CallContext context, Q request);
    }

    @Override
    public RequestListener<Q> open(ServerCall<?, R> call, Metadata headers) {
        Exchange<Q, R> exchange = new Exchange<>(method, interceptor, call, unauthenticated ? new Metadata() : headers);
        if (interceptor.refuses(headers)) {
            exchange.end(EtcdErrors.NO_LEADER);
        } else {
            // A second message would be a client error, which is only detected by requesting it.
            call.request(2);
        }
        return exchange;
    }

    private static final class Exchange<Q, R> extends RequestListener<Q> implements BiConsumer<R, Throwable> {
        private final Method<Q, R> method;
        private final AuthInterceptor interceptor;
        private final ServerCall<?, R> call;
        private Metadata headers;
        private final UnsentResponses.Budget capacity;
        private @Nullable Q request;
        private @Nullable CallContext context;
        private boolean over;

        Exchange(Method<Q, R> method, AuthInterceptor interceptor, ServerCall<?, R> call, Metadata headers) {
            this.method = method;
            this.interceptor = interceptor;
            this.call = call;
            this.headers = headers;
            this.capacity = interceptor.unsent().new Budget();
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
            if (over) {
                return;
            }
            if (complete == null) {
                end(Status.INTERNAL.withDescription("the stream ended before the request"));
                return;
            }
            start(complete);
        }

        private void start(Q complete) {
            Metadata known = headers;
            // They would stay in memory until the response is sent.
            headers = new Metadata();
            interceptor
                    .admit(call, known)
                    .thenCompose(admitted -> {
                        context = admitted;
                        return method.call(admitted, complete);
                    })
                    .whenComplete(this);
        }

        @Override
        public void accept(@Nullable R response, @Nullable Throwable failure) {
            if (failure != null) {
                end(EtcdErrors.of(failure));
            } else if (response == null) {
                end(EtcdErrors.of(new IllegalStateException("a method returned no response")));
            } else if (capacity.take(call, response)) {
                call.sendHeaders(new Metadata());
                call.sendMessage(response);
                end(CallOutcome.OK);
            } else {
                end(CallOutcome.unknown(EtcdErrors.TOO_MANY_REQUESTS));
            }
        }

        @Override
        public void onComplete() {
            capacity.leave();
        }

        @Override
        public void onCancel() {
            capacity.leave();
        }

        @Override
        public void end(Status status) {
            end(CallOutcome.refused(status));
        }

        /** Called by the event loop before the request is complete, afterwards by the responding thread: never both. */
        private void end(CallOutcome ending) {
            if (!over) {
                over = true;
                interceptor.close(call, Optional.ofNullable(context), Optional.ofNullable(request), ending);
            }
        }
    }
}
