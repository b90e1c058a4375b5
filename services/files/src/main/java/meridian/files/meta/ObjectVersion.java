package meridian.files.meta;

import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Timestamp;
import meridian.files.chunk.Uid;
import meridian.store.KeyValue;

/**
 * An object's row.
 *
 * @param time a timestamp's bits; increases with each version of a key
 * @param versioned false for the null version
 * @param body {@link Uid#NONE} for a delete marker
 * @param embedded the content of a very small object, whose body then has no rows
 */
public record ObjectVersion(
        long time,
        boolean versioned,
        Uid body,
        long size,
        Digests digests,
        ObjectMetadata labels,
        Optional<Bytes> embedded) {
    public static final String NULL = "null";
    static final ObjectVersion MARKER = draft(Uid.NONE, 0, Digests.NONE, ObjectMetadata.NONE);

    static ObjectVersion draft(Uid body, long size, Digests digests, ObjectMetadata labels) {
        return new ObjectVersion(0, false, body, size, digests, labels, Optional.empty());
    }

    ObjectVersion embedding(Bytes content) {
        return new ObjectVersion(time, versioned, body, size, digests, labels, Optional.of(content));
    }

    /** Returns the body whose rows it refers to, or {@link Uid#NONE}. */
    Uid storedBody() {
        return embedded.isPresent() ? Uid.NONE : body;
    }

    public boolean isMarker() {
        return body.equals(Uid.NONE);
    }

    public boolean isMultipart() {
        return digests.etag().contains("-");
    }

    public String id() {
        return versioned ? HexFormat.of().toHexDigits(time) : NULL;
    }

    /** In whole seconds, as in HTTP. */
    public Instant modified() {
        return Instant.ofEpochSecond(new Timestamp(time).unixMillis() / 1000);
    }

    ObjectVersion with(ObjectMetadata other) {
        return new ObjectVersion(time, versioned, body, size, digests, other, embedded);
    }

    Bytes encode() {
        ByteWriter out = labels.write(digests.write(
                body.write(RowFormat.writer().u64(time).bool(versioned)).varint(size)));
        embedded.ifPresent(out::bytes);
        return out.toBytes();
    }

    static ObjectVersion of(KeyValue row) {
        ByteReader in = RowFormat.reader(row);
        return new ObjectVersion(
                in.u64(),
                in.bool(),
                Uid.read(in),
                in.varint(),
                Digests.read(in),
                ObjectMetadata.read(in),
                in.hasMore() ? Optional.of(in.bytes()) : Optional.empty());
    }
}
