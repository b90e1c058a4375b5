package meridian.cache.script;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.cache.engine.CommandError;

/** A library of Redis Functions: its source, and the functions that the source registers. */
record FunctionLibrary(String name, Bytes source, List<Function> functions) {
    private static final int BYTES_MAX = 1 << 20;

    /** @param description empty if it has none */
    record Function(String name, String description, List<String> flags) {
        boolean isReadOnly() {
            return flags.contains("no-writes");
        }
    }

    static Bytes encode(Collection<FunctionLibrary> libraries) {
        ByteWriter out = new ByteWriter(1 << 10);
        for (FunctionLibrary library : libraries) {
            out.text(library.name).bytes(library.source.array()).varint(library.functions.size());
            library.functions.forEach(
                    each -> out.text(each.name).text(each.description).text(String.join(",", each.flags)));
        }
        if (out.length() > BYTES_MAX) {
            throw new CommandError("ERR All function libraries together are limited to 1 MiB");
        }
        return out.toBytes();
    }

    /** By name. */
    static SortedMap<String, FunctionLibrary> decode(Bytes encoded) {
        SortedMap<String, FunctionLibrary> libraries = new TreeMap<>();
        ByteReader in = new ByteReader(encoded.array());
        while (in.hasMore()) {
            String name = in.text();
            Bytes source = Bytes.wrap(in.byteArray());
            List<Function> functions = new ArrayList<>();
            for (int left = in.count(); left > 0; left--) {
                functions.add(new Function(
                        in.text(),
                        in.text(),
                        Stream.of(in.text().split(",", -1))
                                .filter(flag -> !flag.isEmpty())
                                .toList()));
            }
            libraries.put(name, new FunctionLibrary(name, source, functions));
        }
        return libraries;
    }
}
