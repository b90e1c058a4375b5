package meridian.files.meta;

import java.util.Map;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/** Client-supplied headers and tags of an object. */
public record ObjectMetadata(Map<String, String> headers, Map<String, String> tags) {
    public static final ObjectMetadata NONE = new ObjectMetadata(Map.of(), Map.of());

    ByteWriter write(ByteWriter out) {
        return RowFormat.write(RowFormat.write(out, headers), tags);
    }

    static ObjectMetadata read(ByteReader in) {
        return new ObjectMetadata(RowFormat.map(in), RowFormat.map(in));
    }
}
