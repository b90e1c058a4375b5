package meridian.registry.catalog;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import org.pcollections.TreePMap;

/**
 * The catalog at an index, which counts its writes. For blocking queries it also has the index of each topic's last change.
 * A topic is a key prefix: of a table in a datacenter, of a service, or of KV entries.
 */
public final class Snapshot {
    /** Clients treat the index 0 as none. */
    public static final Snapshot EMPTY = new Snapshot(Catalog.EMPTY, 1, TreePMap.empty(), 1);

    /** Beyond this all topics are forgotten, which makes each blocking query return once without a change. */
    private static final int TOPICS_MAX = 10_000;

    private final Catalog catalog;
    private final long index;
    private final TreePMap<Bytes, Long> topics;

    /** No other topic has changed after this index. */
    private final long floor;

    private Snapshot(Catalog catalog, long index, TreePMap<Bytes, Long> topics, long floor) {
        this.catalog = catalog;
        this.index = index;
        this.topics = topics;
        this.floor = floor;
    }

    /** Every topic counts as changed. */
    public static Snapshot of(Catalog catalog, long index) {
        return new Snapshot(catalog, index, TreePMap.empty(), index);
    }

    public Snapshot next(Catalog nextCatalog, long nextIndex, Set<Bytes> changedTopics) {
        TreePMap<Bytes, Long> all =
                topics.plusAll(changedTopics.stream().collect(Collectors.toMap(topic -> topic, _ -> nextIndex)));
        return all.size() > TOPICS_MAX ? of(nextCatalog, nextIndex) : new Snapshot(nextCatalog, nextIndex, all, floor);
    }

    public Catalog catalog() {
        return catalog;
    }

    public long index() {
        return index;
    }

    /** For a single KV entry its {@code ModifyIndex}, which some clients wait on. */
    public long indexOf(Bytes topic) {
        Optional<Stored<KvEntry>> entry = catalog.get(KvEntry.class, topic);
        if (entry.isPresent()) {
            return entry.get().modifyIndex();
        }
        long newest = floor;
        for (Map.Entry<Bytes, Long> each = topics.ceilingEntry(topic);
                each != null && each.getKey().startsWith(topic);
                each = topics.higherEntry(each.getKey())) {
            newest = Math.max(newest, each.getValue());
        }
        return newest;
    }

    /** The topics that a row of this catalog is part of. */
    public static Stream<Bytes> topicsOf(Row row, Catalog catalog) {
        return switch (row) {
            case CatalogNode node ->
                topics(catalog, new Ref(node.ref(), ""), Keyspace.NODE, Keyspace.INSTANCE, Keyspace.CHECK);
            case Instance instance -> topics(catalog, instance.ref(), Keyspace.INSTANCE, Keyspace.CHECK);
            case Check check -> topics(catalog, check.instance(), Keyspace.CHECK);
            case KvEntry entry -> Stream.of(entry.primaryKey());
            case Session session ->
                Stream.of(Keyspace.SESSION.key(session.node().datacenter()));
            case PreparedQuery _ -> Stream.of(Keyspace.QUERY.key());
            case UserEvent event -> Stream.of(Keyspace.EVENT.key(event.datacenter()));
            case KvEntry.Value _, KvEntry.LockDelay _ -> Stream.empty();
        };
    }

    private static Stream<Bytes> topics(Catalog catalog, Ref affected, Keyspace... tables) {
        String datacenter = affected.node().datacenter();
        Bytes instances =
                affected.id().isEmpty() ? affected.node().key(Keyspace.INSTANCE) : affected.key(Keyspace.INSTANCE);
        return Stream.concat(
                Stream.of(tables).map(table -> table.key(datacenter)),
                catalog.rows(Instance.class, instances)
                        .map(instance -> Instance.serviceKey(instance.service(), datacenter)));
    }
}
