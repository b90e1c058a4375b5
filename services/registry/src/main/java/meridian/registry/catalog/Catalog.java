package meridian.registry.catalog;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import org.pcollections.TreePMap;

/** Holds all rows of all datacenters. Immutable: a change returns a copy that shares most of its memory. */
public final class Catalog {
    public static final Catalog EMPTY = new Catalog(TreePMap.empty(), TreePMap.empty(), 0);

    private final TreePMap<Bytes, Stored<?>> rows;
    private final TreePMap<Bytes, Stored<?>> secondary;
    private final long weight;

    private Catalog(TreePMap<Bytes, Stored<?>> rows, TreePMap<Bytes, Stored<?>> secondary, long weight) {
        this.rows = rows;
        this.secondary = secondary;
        this.weight = weight;
    }

    public Catalog with(Stored<?> stored) {
        Bytes key = stored.row().primaryKey();
        Catalog rest = without(key);
        TreePMap<Bytes, Stored<?>> indexed = rest.secondary;
        for (Bytes each : stored.row().secondaryKeys()) {
            indexed = indexed.plus(each.concat(key), stored);
        }
        return new Catalog(rest.rows.plus(key, stored), indexed, rest.weight + stored.weight());
    }

    public Catalog without(Bytes key) {
        Stored<?> old = rows.get(key);
        return old == null
                ? this
                : new Catalog(
                        rows.minus(key),
                        secondary.minusAll(old.row().secondaryKeys().stream()
                                .map(each -> each.concat(key))
                                .toList()),
                        weight - old.weight());
    }

    /** Returns an estimate of its memory in bytes. */
    public long weight() {
        return weight;
    }

    public <R extends Row> Optional<Stored<R>> get(Class<R> type, Bytes key) {
        return Optional.ofNullable(rows.get(key)).flatMap(stored -> stored.as(type));
    }

    /** Returns the rows of this type whose primary or secondary key has the prefix, in its order. */
    public <R extends Row> Stream<Stored<R>> scan(Class<R> type, Bytes prefix) {
        return below(prefix).values().stream()
                .mapMulti((stored, next) -> stored.as(type).ifPresent(next));
    }

    public <R extends Row> Stream<R> rows(Class<R> type, Bytes prefix) {
        return scan(type, prefix).map(Stored::row);
    }

    public int count(Bytes prefix) {
        return below(prefix).size();
    }

    private Map<Bytes, Stored<?>> below(Bytes prefix) {
        for (TreePMap<Bytes, Stored<?>> map : List.of(secondary, rows)) {
            Bytes first = map.ceilingKey(prefix);
            if (first != null && first.startsWith(prefix)) {
                return map.subMap(prefix, KeyRange.prefix(prefix).end());
            }
        }
        return Map.of();
    }

    /** Returns the datacenters that have instances or keys. After a restore, some may have no member. */
    public Set<String> datacenters() {
        Set<String> names = new TreeSet<>();
        for (Keyspace table : List.of(Keyspace.INSTANCE, Keyspace.KV)) {
            for (Bytes key = rows.ceilingKey(table.key()); key != null && key.startsWith(table.key()); ) {
                String name = key.toUtf8().split("\0", 3)[1];
                names.add(name);
                key = rows.ceilingKey(KeyRange.prefix(table.key(name)).end());
            }
        }
        return names;
    }

    /** Returns whether a primary key lies between these two. */
    public boolean hasRowBetween(Bytes from, Bytes to) {
        Bytes next = rows.higherKey(from);
        return next != null && next.compareTo(to) < 0;
    }

    public Optional<Stored<CatalogNode>> node(NodeRef node) {
        return get(CatalogNode.class, node.key(Keyspace.NODE));
    }

    public Optional<Stored<Instance>> instance(Ref ref) {
        return get(Instance.class, ref.key(Keyspace.INSTANCE));
    }

    public Optional<Stored<Check>> check(Ref ref) {
        return get(Check.class, ref.key(Keyspace.CHECK));
    }

    public Optional<Stored<Session>> session(String datacenter, String id) {
        return get(Session.class, Keyspace.SESSION.key(datacenter, id));
    }

    /** @param instance with an empty ID for the checks of the node itself */
    public Stream<Stored<Check>> checksOf(Ref instance) {
        return scan(Check.class, instance.key(Keyspace.BY_INSTANCE));
    }

    /** Returns the entries of the instances whose key has this prefix. */
    public Stream<ServiceEntry> entries(Bytes prefix) {
        return scan(Instance.class, prefix).filter(each -> isListed(each.row())).map(this::entry);
    }

    /** A process that the node has registered may also register itself. Clients then see only its own entry, which has its tags. */
    public boolean isListed(Instance instance) {

        NodeRef node = instance.ref().node();
        return !instance.builtIn()
                || rows(Instance.class, Instance.serviceKey(instance.service(), node.datacenter()))
                        .noneMatch(other -> !other.builtIn()
                                && other.port() == instance.port()
                                && other.ref().node().equals(node));
    }

    /** An instance with an address and a check of its own does not depend on the member that it was registered at. */
    public ServiceEntry entry(Stored<Instance> instance) {
        Ref ref = instance.row().ref();
        List<Stored<Check>> own = checksOf(ref).toList();
        boolean independent = !instance.row().address().isEmpty()
                && own.stream().anyMatch(check -> !check.row().definition().isManual());
        List<Stored<Check>> checks = Stream.concat(
                        checksOf(ref.sibling(""))
                                .filter(check -> !independent
                                        || check.row().status() == Health.PASSING
                                        || !check.row().ref().id().equals(Check.LIVENESS)),
                        own.stream())
                .toList();
        return new ServiceEntry(
                node(ref.node()).orElseThrow(),
                instance,
                checks,
                Health.worst(checks.stream().map(check -> check.row().status())));
    }

    /** Returns why the session cannot exist. */
    public Optional<String> invalidation(Session session) {
        return node(session.node()).isEmpty()
                ? Optional.of("Missing node registration")
                : session.checks()
                        .filter(ref -> check(ref)
                                .filter(check -> check.row().status() != Health.CRITICAL)
                                .isEmpty())
                        .findFirst()
                        .map(ref -> "Check '" + ref.id() + "' is missing or in critical state");
    }
}
