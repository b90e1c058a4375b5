package meridian.files.meta;

import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.s3.ObjectName;
import meridian.store.KeyValue;

/**
 * A pending event notification, written in the transaction that it reports.
 *
 * @param kind such as {@code ObjectCreated:Put}
 */
public record ObjectEvent(String kind, ObjectName name, String version, long size, String etag) {
    public static final String SETTING = "notification";

    Bytes encode() {
        return RowFormat.writer()
                .text(kind)
                .text(name.toString())
                .text(version)
                .varint(size)
                .text(etag)
                .toBytes();
    }

    public static ObjectEvent of(KeyValue row) {
        ByteReader in = RowFormat.reader(row);
        return new ObjectEvent(in.text(), ObjectName.parse(in.text()), in.text(), in.varint(), in.text());
    }
}
