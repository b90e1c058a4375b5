package meridian.etcd;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves a method that has one request and one answer. It runs on the connection's event loop, and the answer is sent
 * from whichever thread completes the future: nothing is handed to another thread on the way.
 */
public final class Unary<Q, R> implements ServedMethod.Opening<Q, R> {
    private final Method<Q, R> method;
    private final AuthInterceptor interceptor;
    private final boolean forStrangers;

    public Unary(Method<Q, R> method, AuthInterceptor interceptor) {
        this(method, interceptor, false);
    }

    private Unary(Method<Q, R> method, AuthInterceptor interceptor, boolean forStrangers) {
        this.method = method;
        this.interceptor = interceptor;
        this.forStrangers = forStrangers;
    }

    /** A method that asks nobody who they are: clients log in again with the token in hand that has just ended. */
    public static <Q, R> Unary<Q, R> forStrangers(Method<Q, R> method, AuthInterceptor interceptor) {
        return new Unary<>(method, interceptor, true);
    }

    /** A method that is for administrators only and has to say so to others before it looks at their request. */
    public static <Q, R> Unary<Q, R> forAdmins(Method<Q, R> method, AuthInterceptor interceptor) {
        return new Unary<>((context, request) -> context.asAdmin(() -> method.call(context, request)), interceptor);
    }

    /** What a method does. It must not block; a thrown {@link EtcdException} is the answer. */
    public interface Method<Q, R> {
        CompletableFuture<R> call(CallContext context, Q request);
    }

    @Override
    public RequestListener<Q> open(ServerCall<?, R> call, Metadata headers) {
        Exchange<Q, R> exchange = new Exchange<>(method, interceptor, call, forStrangers ? new Metadata() : headers);
        if (interceptor.refuses(headers)) {
            exchange.end(EtcdErrors.NO_LEADER);
        } else {
            // A second one would be a client's mistake, which is only seen by asking for it.
            call.request(2);
        }
        return exchange;
    }

    private static final class Exchange<Q, R> extends RequestListener<Q> implements BiConsumer<R, Throwable> {
        private final Method<Q, R> method;
        private final AuthInterceptor interceptor;
        private final ServerCall<?, R> call;
        private Metadata headers;
        private final UnsentResponses.Room room;
        private @Nullable Q request;
        private @Nullable CallContext context;
        private boolean over;

        Exchange(Method<Q, R> method, AuthInterceptor interceptor, ServerCall<?, R> call, Metadata headers) {
            this.method = method;
            this.interceptor = interceptor;
            this.call = call;
            this.headers = headers;
            this.room = interceptor.unsent().new Room();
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
            // They would stay in memory as long as the answer takes.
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
                end(EtcdErrors.of(new IllegalStateException("a method had no answer")));
            } else if (room.take(call, response)) {
                call.sendHeaders(new Metadata());
                call.sendMessage(response);
                end(CallOutcome.OK);
            } else {
                end(CallOutcome.unknown(EtcdErrors.TOO_MANY_REQUESTS));
            }
        }

        @Override
        public void onComplete() {
            room.leave();
        }

        @Override
        public void onCancel() {
            room.leave();
        }

        @Override
        public void end(Status status) {
            end(CallOutcome.refused(status));
        }

        /** Before the request is complete the event loop calls it, afterwards the thread that answers: never both. */
        private void end(CallOutcome ending) {
            if (!over) {
                over = true;
                interceptor.close(call, Optional.ofNullable(context), Optional.ofNullable(request), ending);
            }
        }
    }
}
