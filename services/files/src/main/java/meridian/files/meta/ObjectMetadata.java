package meridian.files.meta;

import java.util.Map;
import java.util.TreeMap;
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

    /** @param value empty to remove the header */
    public ObjectMetadata withHeader(String name, String value) {
        Map<String, String> next = new TreeMap<>(headers);
        next.put(name, value);
        next.remove(name, "");
        return new ObjectMetadata(next, tags);
    }
}
