package meridian.files.meta;

import java.util.List;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.cluster.ResourceId;
import meridian.cluster.Table;
import meridian.files.chunk.Blob;
import meridian.files.chunk.BlobId;
import meridian.files.chunk.BlobOwner;
import meridian.files.chunk.Uid;
import meridian.store.KeyValue;

/**
 * Metadata row of a blob: a part of an upload, and later of the completed body.
 *
 * @param size of the plaintext; the blob is longer if it is encrypted
 */
public record BodyPart(Blob blob, BlobOwner owner, Digests digests, long writtenMillis, long size) {
    public int number() {
        return blob.id().part();
    }

    public BodyPart with(Blob placed) {
        return new BodyPart(placed, owner, digests, writtenMillis, size);
    }

    public Bytes key() {
        return Tables.part(blob.id().body(), number());
    }

    public Bytes encode() {
        ByteWriter out = blob.id().write(RowFormat.writer()).varint(blob.size());
        return digests.write(out.list(blob.nodes(), node -> out.text(node.name()))
                        .text(owner.resource().toString())
                        .text(owner.home()))
                .varint(writtenMillis)
                .varint(size)
                .toBytes();
    }

    public static BodyPart of(KeyValue row) {
        ByteReader in = RowFormat.reader(row);
        Blob blob = new Blob(BlobId.read(in), in.varint(), in.list(() -> new NodeId(in.text())));
        return new BodyPart(
                blob,
                new BlobOwner(ResourceId.parse(in.text()), in.text()),
                Digests.read(in),
                in.varint(),
                in.varint());
    }

    /** Deletes the parts of a body, and returns their size. */
    static long deleteAll(Table.Txn txn, Uid body) {
        List<BodyPart> parts = txn.scan(Tables.parts(body), Uploads.PARTS_MAX).stream()
                .map(BodyPart::of)
                .toList();
        txn.delete(Tables.parts(body));
        Queues.announce(txn, parts);
        return parts.stream().mapToLong(BodyPart::size).sum();
    }

    /** Announces the blob of the row that this one replaces, and returns its size. */
    long releasePrevious(Table.Txn txn) {
        Optional<BodyPart> previous = txn.get(key()).map(BodyPart::of);
        Queues.announce(txn, previous.stream().toList());
        return previous.map(BodyPart::size).orElse(0L);
    }
}
