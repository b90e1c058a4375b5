package meridian.cache.persistence;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Invariant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The primary's stream to one replica. After any failure a new link replaces it. */
final class ReplicaLink {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLink.class);
    private static final int PART_BYTES = 512 << 10;
    private static final int IN_FLIGHT_BYTES_MAX = 2 << 20;

    /** This overhead is counted for each message, which limits their number too. */
    private static final int MESSAGE_BYTES = 8 << 10;

    private static final int QUEUED_BYTES_MAX = 32 << 20;

    private final String node;
    private final Primary primary;
    private final ShardCopy copy;
    private final ShardHost host;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private @Nullable Snapshot fullSync;
    private long sequence;
    private long queuedBytes;
    private long inFlightBytes;
    private boolean streaming;
    private boolean closed;
    private long applied;
    private long fsynced;

    /** @param bytes what counts towards the queue's limit */
    private record Queued(Message.Kind kind, Bytes body, int bytes) {}

    ReplicaLink(String node, Primary primary, ShardCopy copy, ShardHost host) {
        this.node = node;
        this.primary = primary;
        this.copy = copy;
        this.host = host;
        // So that a late message of an earlier link is out of sequence.
        this.sequence = host.randomness().nextLong();
        send(Message.Kind.FENCE, Bytes.EMPTY);
    }

    private void begin(Message.Response replica) {
        primary.seal();
        streaming = true;
        Optional<List<Batch>> missing = copy.since(replica.position()).filter(_ -> !replica.partial());
        if (missing.isPresent()) {
            missing.get().forEach(batch -> enqueue(batch, false));
            requestFsync();
        } else {
            LOG.info(
                    "Sending all of {} to {}: the backlog cannot continue its copy at {}",
                    copy.name(),
                    node,
                    replica.position());
            fullSync = new Snapshot(copy.cache());
            send(
                    Message.Kind.FULL,
                    new ByteWriter(0).varint(copy.cache().usedBytes()).toBytes());
        }
    }

    void append(Batch batch, boolean fsync) {
        if (queuedBytes > QUEUED_BYTES_MAX) {
            close();
        } else if (streaming) {
            enqueue(fullSync == null ? batch : fullSync.interleave(batch), fsync);
            sendQueued();
        }
    }

    /** Returns false if the replica is not in sync. */
    boolean requestChecksum(ShardChecksum.Request request) {
        if (applied > 0) {
            queue.add(new Queued(Message.Kind.CHECKSUM, request.encode(), 0));
            sendQueued();
        }
        return applied > 0;
    }

    void requestFsync() {
        if (streaming) {
            queue.add(new Queued(Message.Kind.FSYNC, Bytes.EMPTY, 0));
            sendQueued();
        }
    }

    private void enqueue(Batch batch, boolean fsync) {
        byte[] all = batch.encode();
        int at = 0;
        for (; all.length - at > PART_BYTES; at += PART_BYTES) {
            queue.add(new Queued(Message.Kind.PART, Bytes.wrap(Arrays.copyOfRange(all, at, at + PART_BYTES)), 0));
        }
        // Without the entries, or a large value would end every full sync.
        int bytes = batch.bytes() - batch.entries().length();
        queue.add(new Queued(
                fsync ? Message.Kind.FSYNC : Message.Kind.BATCH,
                Bytes.wrap(Arrays.copyOfRange(all, at, all.length)),
                bytes));
        queuedBytes += bytes;
    }

    private void sendQueued() {
        while (inFlightBytes < IN_FLIGHT_BYTES_MAX) {
            if (!queue.isEmpty()) {
                Queued next = queue.remove();
                queuedBytes -= next.bytes;
                send(next.kind, next.body);
            } else if (fullSync != null) {
                Batch next = fullSync.next(copy.position());
                enqueue(next, !next.partial());
                fullSync = next.partial() ? fullSync : null;
            } else {
                return;
            }
        }
    }

    private void send(Message.Kind kind, Bytes body) {
        int bytes = MESSAGE_BYTES + body.length();
        inFlightBytes += bytes;
        new Message(kind, primary.epoch(), sequence++, primary.isWritable(), body).send(host, node, response -> {
            inFlightBytes -= bytes;
            if (!closed) {
                receive(kind, response);
                primary.responded(response.epoch());
            }
        });
    }

    private void receive(Message.Kind kind, Message.Response response) {
        if (!response.accepted()) {
            close();
        } else if (kind == Message.Kind.FENCE) {
            begin(response);
        } else if (!response.partial() && response.position().epoch() == primary.epoch()) {
            Invariant.check(!response.position().isAfter(copy.position()), "no replica is ahead of its primary");
            // As in Raft, batches of earlier epochs are only committed by one of this epoch.
            applied = Math.max(applied, response.position().index());
            if (kind == Message.Kind.FSYNC) {
                fsynced = Math.max(fsynced, response.position().index());
            }
        }
        sendQueued();
    }

    /** Returns the index of the last batch that the replica has applied, or 0 unless it is in sync. */
    long applied() {
        return applied;
    }

    /** Returns the index of the last batch that the replica has fsynced, or 0 unless it is in sync. */
    long fsynced() {
        return fsynced;
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        streaming = false;
        applied = 0;
        fsynced = 0;
        queue.clear();
        if (fullSync != null) {
            fullSync.close();
            fullSync = null;
        }
    }
}
