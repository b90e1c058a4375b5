package meridian.etcd.service;

import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import meridian.access.Permission;
import meridian.coordination.LeaderObserver;
import meridian.coordination.Observation;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.CallOutcome;
import meridian.etcd.EtcdErrors;
import meridian.etcd.RequestListener;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.StoreError;
import org.jspecify.annotations.Nullable;

/**
 * Streams an election's leader to a client, again on each leader change or proclamation. A slow client gets only the
 * latest state; nothing is sent while there is no leader.
 */
final class ObserveStream extends RequestListener<LeaderRequest> implements OpenStream, LeaderObserver {
    private final ServerCall<?, LeaderResponse> call;
    private final boolean requiresLeader;

    /** Kept only until the caller is known: they would otherwise stay in memory for the whole call. */
    private Metadata headers;

    private final ElectionService service;
    private final AuthInterceptor interceptor;
    private final OpenStreams streams;

    /** Guards the call, which only enqueues on the connection, and the fields below. */
    private final ReentrantLock lock = new ReentrantLock();

    private @Nullable LeaderRequest request;
    private @Nullable Observation observation;
    private volatile @Nullable CallContext context;
    private Optional<LeaderResponse> unsent = Optional.empty();
    private Optional<KeyValue> newest = Optional.empty();
    private boolean over;

    private ObserveStream(
            ServerCall<?, LeaderResponse> call,
            Metadata headers,
            ElectionService service,
            AuthInterceptor interceptor,
            OpenStreams streams) {
        this.call = call;
        this.headers = headers;
        this.requiresLeader = LeaderWatch.isDemandedBy(headers);
        this.service = service;
        this.interceptor = interceptor;
        this.streams = streams;
    }

    static RequestListener<LeaderRequest> open(
            ServerCall<?, LeaderResponse> call,
            Metadata headers,
            ElectionService service,
            AuthInterceptor interceptor,
            OpenStreams streams) {
        ObserveStream stream = new ObserveStream(call, headers, service, interceptor, streams);
        if (interceptor.refuses(headers)) {
            stream.end(EtcdErrors.NO_LEADER);
        } else if (streams.admit(stream)) {
            call.sendHeaders(new Metadata());
            call.request(2);
        } else {
            stream.end(EtcdErrors.TOO_MANY_REQUESTS);
        }
        return stream;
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
    public void onMessage(LeaderRequest message) {
        if (request == null) {
            request = message;
        } else {
            end(Status.INTERNAL.withDescription("a second request where one was expected"));
        }
    }

    @Override
    public void onHalfClose() {
        LeaderRequest complete = request;
        if (complete == null) {
            end(Status.INTERNAL.withDescription("the stream ended before the request"));
            return;
        }
        if (!streams.admitRequest(this, complete)) {
            end(EtcdErrors.TOO_MANY_REQUESTS);
            return;
        }
        Metadata known = headers;
        headers = new Metadata();
        interceptor
                .admit(call, known)
                .thenCompose(admitted -> {
                    context = admitted;
                    return admitted.may(Permission.Action.READ, Contenders.keys(complete.getName()));
                })
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        observe(complete);
                    } else {
                        end(EtcdErrors.of(failure).status());
                    }
                });
    }

    private void observe(LeaderRequest complete) {
        lock.lock();
        try {
            if (!over) {
                observation = service.election(complete).observe(this);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void leads(Optional<KeyValue> now, long revision) {
        lock.lock();
        try {
            if (!now.equals(newest)) {
                newest = now;
                unsent = now.map(it -> service.response(
                        it, new Reply.Header(revision, interceptor.leader().term())));
                send();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onReady() {
        lock.lock();
        try {
            send();
        } finally {
            lock.unlock();
        }
    }

    private void send() {
        if (!over && call.isReady()) {
            unsent.ifPresent(call::sendMessage);
            unsent = Optional.empty();
        }
    }

    @Override
    public void refused(StoreError error) {
        end(EtcdErrors.of(error));
    }

    @Override
    public void end(Status status) {
        Observation ended;
        lock.lock();
        try {
            if (over) {
                return;
            }
            over = true;
            ended = observation;
            CallOutcome ending = CallOutcome.refused(status);
            interceptor.close(call, Optional.ofNullable(context), Optional.ofNullable(request), ending);
        } finally {
            lock.unlock();
        }
        streams.left(this);
        if (ended != null) {
            ended.close();
        }
    }

    @Override
    public void onCancel() {
        end(Status.CANCELLED);
    }
}
