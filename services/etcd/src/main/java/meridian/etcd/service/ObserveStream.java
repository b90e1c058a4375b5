package meridian.etcd.service;

import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Permission;
import meridian.coordination.LeaderObserver;
import meridian.coordination.Observation;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.StoreError;

/**
 * Streams an election's leader to a client, again on each leader change or proclamation. A slow client gets only the
 * latest state; nothing is sent while there is no leader.
 */
final class ObserveStream extends LongCall<LeaderRequest, LeaderResponse> implements LeaderObserver {
    private final ElectionService service;
    private Optional<LeaderResponse> unsent = Optional.empty();
    private Optional<KeyValue> newest = Optional.empty();

    ObserveStream(
            ServerCall<?, LeaderResponse> call,
            Metadata headers,
            ElectionService service,
            AuthInterceptor interceptor,
            OpenStreams streams) {
        super(interceptor, call, headers, streams);
        this.service = service;
    }

    @Override
    protected boolean admit() {
        boolean admitted = super.admit();
        if (admitted) {
            call.sendHeaders(new Metadata());
        }
        return admitted;
    }

    @Override
    protected CompletableFuture<?> begin(CallContext admitted, LeaderRequest request) {
        return admitted.may(Permission.Action.READ, Contenders.keys(request.getName()))
                .thenRun(() -> {
                    Observation observation = service.election(request).observe(this);
                    ending.thenRun(observation::close);
                });
    }

    @Override
    public synchronized void leads(Optional<KeyValue> now, long revision) {
        if (!now.equals(newest)) {
            newest = now;
            unsent = now.map(it -> service.response(
                    it, new Reply.Header(revision, interceptor.leader().term())));
            onReady();
        }
    }

    @Override
    public synchronized void onReady() {
        if (!isOver() && call.isReady()) {
            unsent.ifPresent(call::sendMessage);
            unsent = Optional.empty();
        }
    }

    @Override
    public void refused(StoreError error) {
        end(EtcdErrors.of(error));
    }
}
