package meridian.files.meta;

import java.util.Map;
import java.util.TreeMap;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.store.KeyValue;

/** Encoding shared by all rows. */
final class RowFormat {
    private static final int FORMAT = 2;

    private RowFormat() {}

    static ByteWriter writer() {
        return new ByteWriter(1 << 8).u8(FORMAT);
    }

    static ByteReader reader(KeyValue row) {
        ByteReader in = new ByteReader(row.value().array());
        if (in.u8() != FORMAT) {
            throw new ByteReader.Malformed("unknown row format");
        }
        return in;
    }

    static ByteWriter write(ByteWriter out, Map<String, String> map) {
        return out.list(map.entrySet(), each -> out.text(each.getKey()).text(each.getValue()));
    }

    static Map<String, String> map(ByteReader in) {
        Map<String, String> map = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            map.put(in.text(), in.text());
        }
        return map;
    }
}
