package meridian.cache.persistence;

import java.util.function.Consumer;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;

/**
 * From a primary or candidate to another copy, which from then on refuses lower epochs.
 *
 * @param sequence consecutive after a {@link Kind#FENCE}
 * @param serving whether the sender accepts writes
 */
record Message(Kind kind, long epoch, long sequence, boolean serving, Bytes body) {
    /** The names are sent. */
    enum Kind {
        /** Asks for the position. */
        FENCE,
        /** Begins a full sync. The body is its approximate size. */
        FULL,
        /** A part of a batch, other than its last. */
        PART,
        /** A batch, or its last part. */
        BATCH,
        /** As above, answered after an fsync. Without a body it is a heartbeat. */
        FSYNC,
        /** Starts a {@link ShardChecksum} as of the previous batch. */
        CHECKSUM,
        /** The copy is no longer needed. */
        DELETE
    }

    byte[] encode() {
        return new ByteWriter(body.length() + 64)
                .text(kind.name())
                .varint(epoch)
                .varint(sequence)
                .bool(serving)
                .bytes(body)
                .toArray();
    }

    static Message decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new Message(Kind.valueOf(in.text()), in.varint(), in.varint(), in.bool(), in.bytes());
    }

    /** @param then runs on the shard's thread, also after a failure */
    void send(ShardHost host, String node, Consumer<Response> then) {
        host.call(node, encode())
                .whenComplete((bytes, failure) ->
                        host.execute(() -> then.accept(failure == null ? Response.decode(bytes) : Response.FAILED)));
    }

    /**
     * @param epoch the highest that the receiver knows
     * @param partial whether it has an unfinished full sync
     */
    record Response(boolean accepted, long epoch, Position position, boolean partial, boolean corrupt) {
        static final Response FAILED = new Response(false, 0, Position.NONE, false, false);

        byte[] encode() {
            return position.write(new ByteWriter(32).bool(accepted).varint(epoch))
                    .bool(partial)
                    .bool(corrupt)
                    .toArray();
        }

        static Response decode(byte[] bytes) {
            ByteReader in = new ByteReader(bytes);
            return new Response(in.bool(), in.varint(), Position.read(in), in.bool(), in.bool());
        }
    }
}
