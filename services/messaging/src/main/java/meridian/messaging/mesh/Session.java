package meridian.messaging.mesh;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.messaging.route.Broker;
import meridian.messaging.route.FlowControl;
import meridian.messaging.route.Stats;
import meridian.net.Service;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An ordered stream of frames to one node, in numbered batches. It ends at the first failure and repeats nothing, so no
 * message arrives twice, and none waits for a node to return.
 */
final class Session implements FlowControl.Sink {
    /** Raft's heartbeats overtake this lane. */
    static final Service SERVICE = Service.named("messaging", Service.Lane.BULK);

    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int BATCH_BYTES = 64 << 10;
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int WINDOW_BATCHES = 256;

    /**
     * The longest pause of a publisher is less than the timeout, because a relay delays its acknowledgement meanwhile.
     */
    private static final int STALL_MILLIS = 2_000;

    private final Broker broker;
    private final NodeId peer;
    private final long id;
    private final Listener listener;
    private final Queue<Batch> queue = new ArrayDeque<>();
    private @Nullable Batch filling;
    private long batches;
    private long queuedBytes;
    private long unconfirmedMessages;
    private long bytesInFlight;
    private int batchesInFlight;
    private boolean dirty;
    private boolean established;
    private boolean closed;

    interface Listener {
        void established(Session session);

        /** @param rejected whether the peer runs, but does not know the session */
        void failed(boolean rejected);
    }

    private final class Batch {
        final ByteWriter content = new ByteWriter(256).u64(id).varint(batches++);
        int messages;
    }

    Session(Broker broker, NodeId peer, Listener listener) {
        this.broker = broker;
        this.peer = peer;
        this.id = broker.node().environment().randomness().nextLong();
        this.listener = listener;
    }

    boolean isEstablished() {
        return established;
    }

    long bytes() {
        return queuedBytes + bytesInFlight;
    }

    void send(Frame frame) {
        Batch batch = filling;
        if (batch == null || batch.content.length() >= BATCH_BYTES) {
            batch = new Batch();
            filling = batch;
            queue.add(batch);
        } else {
            queuedBytes -= batch.content.length();
        }
        frame.write(batch.content);
        queuedBytes += batch.content.length();
        if (frame instanceof Frame.Forward) {
            batch.messages++;
            unconfirmedMessages++;
        }
        if (!dirty) {
            dirty = true;
            broker.flow().written(this);
        }
    }

    @Override
    public void flush() {
        dirty = false;
        while (!queue.isEmpty() && bytesInFlight < WINDOW_BYTES && batchesInFlight < WINDOW_BATCHES) {
            Batch batch = queue.remove();
            filling = queue.isEmpty() ? null : filling;
            int length = batch.content.length();
            int messages = batch.messages;
            queuedBytes -= length;
            bytesInFlight += length;
            batchesInFlight++;
            broker.node()
                    .links()
                    .call(peer, SERVICE, batch.content.toArray(), TIMEOUT)
                    .whenComplete((response, _) -> broker.flow().submit(() -> completed(length, messages, response)));
        }
    }

    /** @param response null after a failure, and empty if the peer has rejected the batch */
    private void completed(int length, int messages, byte @Nullable [] response) {
        if (closed) {
            return;
        }
        if (response == null || response.length == 0) {
            listener.failed(response != null);
            return;
        }
        bytesInFlight -= length;
        batchesInFlight--;
        unconfirmedMessages -= messages;
        if (!established) {
            established = true;
            listener.established(this);
        }
        flush();
    }

    @Override
    public int stallMillis() {
        return !closed && queuedBytes > BATCH_BYTES ? STALL_MILLIS : 0;
    }

    void close() {
        closed = true;
        queue.clear();
        if (unconfirmedMessages > 0) {
            LOG.warn("The messaging session with {} has failed; up to {} messages are lost", peer, unconfirmedMessages);
        }
        broker.stats().add(Stats.Total.DROPPED, unconfirmedMessages);
    }
}
