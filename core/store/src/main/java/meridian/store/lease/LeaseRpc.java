package meridian.store.lease;

import java.time.Duration;
import meridian.base.ByteReader;
import meridian.base.ByteReader.Malformed;
import meridian.base.ByteWriter;
import meridian.base.Bytes;

/** Lease requests from nodes to the leader. The two sides may run different versions, so tags keep their meaning. */
sealed interface LeaseRpc {
    long id();

    /** Resets the lease's TTL. */
    record Renew(long id) implements LeaseRpc {}

    /** Queries the remaining TTL. */
    record Remaining(long id) implements LeaseRpc {}

    /** The leader's response. */
    sealed interface LeaseResponse {
        /** @param time the full TTL after a renewal, otherwise the remaining TTL */
        record Alive(Duration time) implements LeaseResponse {}

        record Ended() implements LeaseResponse {}

        /** The node is not the leader, or has not loaded the leases yet: retry. */
        record NotLeading() implements LeaseResponse {}
    }

    int RENEW = 1;
    int REMAINING = 2;
    int ALIVE = 1;
    int ENDED = 2;
    int NOT_LEADING = 3;
    int CAPACITY = 16;

    default Bytes encode() {
        int tag = switch (this) {
            case Renew _ -> RENEW;
            case Remaining _ -> REMAINING;
        };
        return Bytes.wrap(new ByteWriter(CAPACITY).u8(tag).varint(id()).toArray());
    }

    static LeaseRpc decode(Bytes bytes) {
        ByteReader reader = new ByteReader(bytes.array());
        int tag = reader.u8();
        return switch (tag) {
            case RENEW -> new Renew(reader.varint());
            case REMAINING -> new Remaining(reader.varint());
            default -> throw new Malformed("an unknown lease request " + tag);
        };
    }

    static Bytes encode(LeaseResponse response) {
        ByteWriter writer = new ByteWriter(CAPACITY);
        switch (response) {
            case LeaseResponse.Alive(Duration time) -> writer.u8(ALIVE).varint(time.toMillis());
            case LeaseResponse.Ended() -> writer.u8(ENDED);
            case LeaseResponse.NotLeading() -> writer.u8(NOT_LEADING);
        }
        return Bytes.wrap(writer.toArray());
    }

    static LeaseResponse decodeResponse(Bytes bytes) {
        ByteReader reader = new ByteReader(bytes.array());
        int tag = reader.u8();
        return switch (tag) {
            case ALIVE -> new LeaseResponse.Alive(Duration.ofMillis(reader.varint()));
            case ENDED -> new LeaseResponse.Ended();
            case NOT_LEADING -> new LeaseResponse.NotLeading();
            default -> throw new Malformed("an unknown lease response " + tag);
        };
    }
}
