package meridian.cache.cluster;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.cache.data.ByteHash;
import meridian.cache.data.ByteList;
import meridian.cache.data.ByteSet;
import meridian.cache.data.Collection;
import meridian.cache.data.SortedSet;
import meridian.cache.data.ValueCodec;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;

/** The visible contents of a cache, for comparison. */
public final class Contents {
    private Contents() {}

    public static Map<String, String> of(Cache cache) {
        Map<String, String> contents = new TreeMap<>();
        for (Database database : cache.databases()) {
            database.keys().scan(0, Integer.MAX_VALUE, address -> {
                byte[] key = database.keys().key(address);
                contents.put(
                        database.number() + "/" + new String(key, StandardCharsets.ISO_8859_1),
                        database.keys().end(address) + " " + text(database, address));
            });
        }
        return contents;
    }

    /** Elements without an order are sorted. */
    private static String text(Database database, long address) {
        Collection collection = database.keys().collection(address);
        List<String> parts = new ArrayList<>();
        HexFormat hex = HexFormat.of();
        switch (collection) {
            case ByteList list -> {
                for (int i = 0; i < list.size(); i++) {
                    parts.add(hex.formatHex(list.get(i)));
                }
            }
            case ByteSet set -> set.forEach(member -> parts.add(hex.formatHex(member)));
            case ByteHash hash ->
                hash.forEach((field, value) -> parts.add(hex.formatHex(field) + "=" + hex.formatHex(value)));
            case SortedSet set ->
                set.range(0, set.size()).forEach(item -> parts.add(hex.formatHex(item.bytes()) + "=" + item.score()));
            case null, default -> parts.add(hex.formatHex(ValueCodec.write(database.keys(), address)));
        }
        if (collection instanceof ByteSet || collection instanceof ByteHash) {
            parts.sort(null);
        }
        return parts.toString();
    }
}
