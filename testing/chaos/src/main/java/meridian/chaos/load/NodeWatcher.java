package meridian.chaos.load;

import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Threads;
import meridian.testkit.Await;
import meridian.testkit.check.WatchChecker.Batch;
import org.jspecify.annotations.Nullable;

/**
 * Watches a prefix on one node across faults: when its stream breaks, it resumes after the last complete revision. It
 * requests progress often.
 */
final class NodeWatcher implements AutoCloseable {
    private static final Ticker TICKER = Machine.ticker();
    private static final Duration ASK_PROGRESS = Duration.ofMillis(300);

    private final NodeId node;
    private final StoreClient client;
    private final Bytes prefix;
    private final List<Reported> reported = new ArrayList<>();
    private long upTo;
    private String refusal = "";
    private @Nullable Stream stream;
    private volatile boolean closed;

    /** @param start the first revision to watch */
    NodeWatcher(Endpoint endpoint, Bytes prefix, long start) {
        this.node = endpoint.node();
        this.client = new StoreClient(endpoint);
        this.prefix = prefix;
        this.upTo = start - 1;
        Thread.ofVirtual().name("watch-" + node).start(this::keepOpen);
    }

    private void keepOpen() {
        while (!closed) {
            nudge();
            Threads.sleep(ASK_PROGRESS);
        }
    }

    private synchronized void nudge() {
        if (closed || !refusal.isEmpty()) {
            return;
        }
        Stream current = stream;
        if (current == null || current.broken) {
            client.retryNow();
            stream = new Stream();
            stream.open(upTo + 1);
        } else {
            current.requestProgress();
        }
    }

    /**
     * One watch response.
     *
     * @param moment its arrival, by this machine's ticker
     */
    record Reported(Batch<Change> batch, long moment) {}

    /** All batches received so far. */
    synchronized List<Batch<Change>> reported() {
        return reported.stream().map(Reported::batch).toList();
    }

    /** As {@link #reported}, with their arrival times. */
    synchronized List<Reported> moments() {
        return List.copyOf(reported);
    }

    /** Returns when it has received everything up to a revision. */
    void hearOut(long end, Duration max) {
        Await.until("a watch on " + node + " tells everything up to " + end, max, () -> {
            requireNotRefused();
            return upTo() >= end;
        });
    }

    private synchronized long upTo() {
        return upTo;
    }

    /** Throws if the node cancelled the watch permanently. */
    private synchronized void requireNotRefused() {
        if (!refusal.isEmpty()) {
            throw new ChaosFailure(node + " canceled a watch: " + refusal);
        }
    }

    private synchronized void receive(Stream from, WatchResponse response) {
        if (from != stream) {
            return;
        }
        if (response.getCanceled()) {
            refusal = response.getCancelReason() + " (compacted up to " + response.getCompactRevision() + ")";
            return;
        }
        if (response.getCreated()) {
            return;
        }
        List<Change> changes = response.getEventsList().stream().map(Change::of).toList();
        long reached = changes.isEmpty()
                ? response.getHeader().getRevision()
                : changes.getLast().revision();
        reported.add(new Reported(new Batch<>(changes, reached), TICKER.nanos()));
        upTo = Math.max(upTo, reached);
    }

    @Override
    public void close() {
        closed = true;
        client.close();
    }

    /** One call, from its beginning until it breaks. */
    private final class Stream implements StreamObserver<WatchResponse> {
        private final StreamObserver<WatchRequest> requests =
                WatchGrpc.newStub(client.channel()).watch(this);

        /** It may break while it is still being opened. */
        private volatile boolean broken;

        void open(long start) {
            requests.onNext(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(EtcdMessages.bytes(prefix))
                            .setRangeEnd(EtcdMessages.end(prefix))
                            .setStartRevision(start)
                            .setProgressNotify(true))
                    .build());
        }

        void requestProgress() {
            requests.onNext(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }

        @Override
        public void onNext(WatchResponse response) {
            receive(this, response);
        }

        @Override
        public void onError(Throwable failure) {
            broken = true;
        }

        @Override
        public void onCompleted() {
            broken = true;
        }
    }
}
