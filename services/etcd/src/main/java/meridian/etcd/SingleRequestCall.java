package meridian.etcd;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A call with exactly one request. It begins when the client has closed its side and has been authenticated. */
public abstract class SingleRequestCall<Q, R> extends RequestListener<Q> {
    protected final AuthInterceptor interceptor;
    protected final ServerCall<?, R> call;

    /** They are kept only until the caller is known, or they would stay in memory for the whole call. */
    private Metadata credentials;

    private @Nullable Q request;
    private volatile @Nullable CallContext context;
    private volatile boolean over;

    protected SingleRequestCall(AuthInterceptor interceptor, ServerCall<?, R> call, Metadata credentials) {
        this.interceptor = interceptor;
        this.call = call;
        this.credentials = credentials;
    }

    /** Starts the work. An exception, or a failure of the result, ends the call. */
    protected abstract CompletableFuture<?> begin(CallContext admitted, Q complete);

    /** Returns whether the limits allow one more call. */
    protected boolean admit() {
        return true;
    }

    /** Returns whether the limits allow this request to stay in memory. */
    protected boolean admit(Q complete) {
        return true;
    }

    /** Called once, just before the call is closed. */
    protected void ended(CallOutcome outcome) {}

    public final RequestListener<Q> open(Metadata headers) {
        if (interceptor.refuses(headers)) {
            end(EtcdErrors.NO_LEADER);
        } else if (admit()) {
            // A second message would be a client error, which is only detected by requesting it.
            call.request(2);
        } else {
            end(EtcdErrors.TOO_MANY_REQUESTS);
        }
        return this;
    }

    public final Optional<CallContext> context() {
        return Optional.ofNullable(context);
    }

    @Override
    public final void onMessage(Q message) {
        if (request == null) {
            request = message;
        } else {
            end(Status.INTERNAL.withDescription("a second request where one was expected"));
        }
    }

    @Override
    public final void onHalfClose() {
        Q complete = request;
        if (complete == null) {
            end(Status.INTERNAL.withDescription("the stream ended before the request"));
        } else if (!admit(complete)) {
            end(EtcdErrors.TOO_MANY_REQUESTS);
        } else if (!over) {
            Metadata known = credentials;
            credentials = new Metadata();
            interceptor
                    .admit(call, known)
                    .thenCompose(admitted -> {
                        context = admitted;
                        return begin(admitted, complete);
                    })
                    .whenComplete((_, failure) -> {
                        if (failure != null) {
                            end(EtcdErrors.of(failure));
                        }
                    });
        }
    }

    /** The result does not change while the caller holds the monitor. */
    protected final boolean isOver() {
        return over;
    }

    protected final void respond(R response) {
        end(CallOutcome.OK, response);
    }

    @Override
    public void end(Status status) {
        end(CallOutcome.refused(status));
    }

    protected final void end(CallOutcome outcome) {
        end(outcome, null);
    }

    private void end(CallOutcome outcome, @Nullable R response) {
        synchronized (this) {
            if (over) {
                return;
            }
            over = true;
        }
        ended(outcome);
        if (response != null) {
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
        }
        interceptor.close(call, context(), Optional.ofNullable(request), outcome);
    }
}
