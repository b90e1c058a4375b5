package meridian.etcd.service;

import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Optional;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.CallOutcome;
import meridian.etcd.EtcdErrors;
import meridian.etcd.EtcdLimits;
import meridian.etcd.RequestListener;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreError;
import org.jspecify.annotations.Nullable;

/**
 * The lease keep-alive stream. Several renewals are in flight at a time, so responses may be reordered; each names its
 * lease. A client that does not read its responses is not read from either.
 */
final class KeepAliveStream extends RequestListener<LeaseKeepAliveRequest> implements OpenStream {
    private final ServerCall<?, LeaseKeepAliveResponse> call;
    private final boolean requiresLeader;
    private final AuthInterceptor interceptor;
    private final Identity identity;
    private final OpenStreams streams;

    /** Guards the call, which only enqueues on the connection, and the fields below. */
    private final Object lock = new Object();

    private Optional<CallContext> context = Optional.empty();
    private int waiting;
    private int unread;
    private boolean complete;
    private boolean closed;

    KeepAliveStream(
            ServerCall<?, LeaseKeepAliveResponse> call,
            Metadata headers,
            AuthInterceptor interceptor,
            Identity identity,
            OpenStreams streams) {
        this.call = call;
        this.requiresLeader = LeaderWatch.isDemandedBy(headers);
        this.interceptor = interceptor;
        this.identity = identity;
        this.streams = streams;
    }

    RequestListener<LeaseKeepAliveRequest> open(Metadata headers, EtcdLimits limits) {
        if (streams.admit(this)) {
            interceptor
                    .admit(call, headers)
                    .whenComplete((admitted, error) -> begin(admitted, error, limits.keepAlivesPerStream()));
        } else {
            end(EtcdErrors.TOO_MANY_REQUESTS);
        }
        return this;
    }

    private void begin(@Nullable CallContext admitted, @Nullable Throwable error, int requests) {
        if (admitted == null || error != null) {
            end(EtcdErrors.of(error == null ? new IllegalStateException("the call was not admitted") : error)
                    .status());
            return;
        }
        synchronized (lock) {
            context = Optional.of(admitted);
            if (!closed) {
                call.sendHeaders(new Metadata());
                call.request(requests);
            }
        }
    }

    @Override
    public boolean requiresLeader() {
        return requiresLeader;
    }

    @Override
    public void end(Status status) {
        end(CallOutcome.refused(status), 0);
    }

    /** @param over how many pending requests this responds to; the outcome of any others is unknown */
    private void end(CallOutcome ending, int over) {
        synchronized (lock) {
            if (!closed) {
                closed = true;
                boolean mayBeDone = ending.mayBeDone() || waiting > over;
                interceptor.close(call, context, Optional.empty(), new CallOutcome(ending.status(), mayBeDone));
            }
        }
        streams.left(this);
    }

    @Override
    public void onMessage(LeaseKeepAliveRequest request) {
        Store store;
        synchronized (lock) {
            waiting++;
            // Requests arrive only once there is a context, because only then are they requested.
            store = context.orElseThrow().store();
        }
        store.keepAlive(request.getID()).whenComplete((reply, failure) -> respond(request.getID(), reply, failure));
    }

    private void respond(long id, @Nullable Reply<Store.Lease> reply, @Nullable Throwable failure) {
        try {
            if (reply == null || failure != null) {
                throw failure == null ? new IllegalStateException("no answer") : failure;
            }
            send(response(id, reply));
        } catch (Throwable e) {
            end(EtcdErrors.of(e), 1);
        }
    }

    private LeaseKeepAliveResponse response(long id, Reply<Store.Lease> reply) {
        LeaseKeepAliveResponse.Builder response =
                LeaseKeepAliveResponse.newBuilder().setID(id);
        // A time to live of 0 tells the client that the lease is gone.
        if (reply instanceof Reply.Refused<Store.Lease>(StoreError.LeaseNotFound _)) {
            return response.setHeader(identity.header()).build();
        }
        Reply.Done<Store.Lease> done = EtcdErrors.done(reply);
        return response.setHeader(identity.header(done.header()))
                .setTTL(done.value().timeToLive().toSeconds())
                .build();
    }

    private void send(LeaseKeepAliveResponse response) {
        synchronized (lock) {
            waiting--;
            if (closed) {
                return;
            }
            call.sendMessage(response);
            unread++;
        }
        proceed();
    }

    @Override
    public void onReady() {
        proceed();
    }

    @Override
    public void onHalfClose() {
        synchronized (lock) {
            complete = true;
        }
        proceed();
    }

    /** Requests as many further messages as responses were sent to a reading client, or closes. */
    private void proceed() {
        boolean over;
        synchronized (lock) {
            over = complete && waiting == 0;
            if (unread > 0 && call.isReady()) {
                call.request(unread);
                unread = 0;
            }
        }
        if (over) {
            end(Status.OK);
        }
    }

    @Override
    public void onCancel() {
        end(Status.CANCELLED);
    }

    @Override
    public void onComplete() {
        streams.left(this);
    }
}
