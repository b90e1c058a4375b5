package meridian.files.meta;

import java.util.ArrayList;
import java.util.List;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.store.KeyValue;

/**
 * Manifest row of a body, shared by copies of an object.
 *
 * @param references the number of versions that refer to it
 * @param inline the data itself, if there are no extents
 */
public record Manifest(long references, Bytes inline, List<Extent> extents) {
    /** The position of a part in the body. */
    public record Extent(int part, long from, long to) {}

    static Manifest ofContent(Bytes content) {
        return new Manifest(1, content, List.of());
    }

    static Manifest of(List<BodyPart> parts) {
        List<Extent> extents = new ArrayList<>();
        long from = 0;
        for (BodyPart part : parts) {
            extents.add(new Extent(part.number(), from, from + part.size()));
            from += part.size();
        }
        return new Manifest(1, Bytes.EMPTY, extents);
    }

    static Manifest of(KeyValue row) {
        ByteReader in = RowFormat.reader(row);
        return new Manifest(in.varint(), in.bytes(), in.list(() -> new Extent(in.number(), in.varint(), in.varint())));
    }

    Bytes encode() {
        ByteWriter out = RowFormat.writer().varint(references).bytes(inline);
        return out.list(extents, each -> out.varint(each.part).varint(each.from).varint(each.to))
                .toBytes();
    }
}
