package meridian.spaces.catalogue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.cluster.Site;

/** The rows of a {@link Catalogue}: a header, and one for each site, space, deletion and group. A key begins with its kind. */
public final class CatalogueFormat {
    private static final int FORMAT = 2;
    private static final byte HEADER = 'h';
    private static final byte SITE = 'n';
    private static final byte SPACE = 's';
    private static final byte DELETION = 'd';
    private static final byte GROUP = 'g';
    private static final int ROW_BYTES_USUAL = 64;
    private static final int STEP_BYTES = 256 << 10;

    private CatalogueFormat() {}

    public static SortedMap<Bytes, Bytes> rows(Catalogue catalogue) {
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        rows.put(
                key(HEADER, 0), row(out -> out.u8(FORMAT).text(catalogue.home()).varint(catalogue.lastNumber())));
        for (int i = 0; i < catalogue.sites().size(); i++) {
            Site site = catalogue.sites().get(i);
            rows.put(
                    key(SITE, i),
                    row(out -> out.text(site.node().name()).text(site.region()).text(site.zone())));
        }
        catalogue.spaces().forEach(space -> rows.put(key(SPACE, space.number()), row(space::write)));
        for (Catalogue.Deletion each : catalogue.deletions()) {
            rows.put(
                    key(DELETION, each.number()),
                    row(out -> out.varint(each.number())
                            .text(each.name())
                            .list(each.holders(), node -> out.text(node.name()))));
        }
        catalogue.groups().forEach((number, group) -> rows.put(key(GROUP, number), row(group::write)));
        return rows;
    }

    private static Bytes key(byte kind, int number) {
        return new ByteWriter(1 + Long.BYTES).u8(kind).u64(number).toBytes();
    }

    private static Bytes row(Consumer<ByteWriter> content) {
        ByteWriter out = new ByteWriter(ROW_BYTES_USUAL);
        content.accept(out);
        return out.toBytes();
    }

    public static Catalogue read(SortedMap<Bytes, Bytes> rows) {
        Optional<ByteReader> header = each(HEADER, rows).findFirst();
        if (header.filter(in -> in.u8() != FORMAT).isPresent()) {
            throw new ByteReader.Malformed("a catalogue of an unknown format");
        }
        String home = header.map(ByteReader::text).orElse("");
        int lastNumber = header.map(ByteReader::number).orElse(0);
        List<Space> spaces = each(SPACE, rows)
                .map(Space::read)
                .sorted(Comparator.comparing(Space::name))
                .toList();
        Set<Integer> existing = spaces.stream().map(Space::number).collect(Collectors.toSet());
        SortedMap<Integer, Group> groups = new TreeMap<>();
        each(GROUP, rows)
                .map(Group::read)
                .filter(group -> group.number() <= lastNumber && existing.contains(group.space()))
                .forEach(group -> groups.put(group.number(), group));
        return new Catalogue(
                home,
                lastNumber,
                each(SITE, rows)
                        .map(in -> new Site(new NodeId(in.text()), in.text(), in.text()))
                        .toList(),
                spaces,
                each(DELETION, rows)
                        .map(in -> new Catalogue.Deletion(in.number(), in.text(), in.list(() -> new NodeId(in.text()))))
                        .toList(),
                groups);
    }

    private static Stream<ByteReader> each(byte kind, SortedMap<Bytes, Bytes> rows) {
        return rows.subMap(key(kind, 0), key(kind, Integer.MAX_VALUE)).values().stream()
                .map(row -> new ByteReader(row.array()));
    }

    /**
     * Divides a change into commands, since thousands of new groups would not fit into one. Only the last command has a visible effect:
     * readers ignore the groups beyond the header's last number, and any other change deletes those.
     */
    public static List<SortedMap<Bytes, Bytes>> steps(SortedMap<Bytes, Bytes> changes, int lastNumber) {
        SortedMap<Bytes, Bytes> last = new TreeMap<>(changes);
        List<SortedMap<Bytes, Bytes>> steps = new ArrayList<>();
        SortedMap<Bytes, Bytes> step = new TreeMap<>();
        long bytes = 0;
        for (Map.Entry<Bytes, Bytes> row : changes.subMap(key(GROUP, lastNumber + 1), key(GROUP, Integer.MAX_VALUE))
                .entrySet()) {
            step.put(row.getKey(), row.getValue());
            bytes += row.getValue().length();
            if (bytes > STEP_BYTES) {
                last.keySet().removeAll(step.keySet());
                steps.add(step);
                step = new TreeMap<>();
                bytes = 0;
            }
        }
        steps.add(last);
        return steps;
    }
}
