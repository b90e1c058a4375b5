package meridian.files.meta;

import java.time.Instant;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.files.chunk.Uid;
import meridian.s3.ObjectName;
import meridian.store.KeyValue;

/**
 * The row of a multipart upload.
 *
 * @param id also the id of the resulting body
 * @param algorithm of its checksum; empty for none
 * @param fullObject whether the checksum is full-object rather than composite
 * @param initiator the user who created it
 */
public record Upload(
        ObjectName name, Uid id, ObjectMetadata labels, String algorithm, boolean fullObject, String initiator) {
    public Instant initiated() {
        return Instant.ofEpochMilli(id.high());
    }

    Bytes key() {
        return Tables.upload(name, id.toString());
    }

    Bytes encode() {
        return labels.write(id.write(RowFormat.writer().text(name.toString())))
                .text(algorithm)
                .bool(fullObject)
                .text(initiator)
                .toBytes();
    }

    static Upload of(KeyValue row) {
        ByteReader in = RowFormat.reader(row);
        return new Upload(
                ObjectName.parse(in.text()), Uid.read(in), ObjectMetadata.read(in), in.text(), in.bool(), in.text());
    }
}
