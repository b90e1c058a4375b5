package meridian.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The residencies of all resources that have or have had one, by ids such as {@code topics/orders}. It is immutable. */
public record ResidencyTable(Map<String, Entry> entries) {
    public static final ResidencyTable EMPTY = new ResidencyTable(Map.of());

    /** The id of an application begins with this. It stands for its cache keys, secrets, builds, logs and telemetry. */
    public static final String APPLICATIONS = "applications/";

    /** Stands for content that belongs to no resource, and so cannot have a residency. No export can name it. */
    public static final String WHOLE_CLUSTER = "the whole cluster";

    /**
     * The kinds with which an id can begin. A misspelled id would otherwise be allowed everywhere. They are listed
     * here, because an id may name a resource of a component that this process does not run; {@code DeclarationsTest}
     * compares them with what the components declare.
     */
    public static final Set<String> KINDS = Set.of(
            "applications",
            "buckets",
            "cache",
            "connections",
            "databases",
            "endpoints",
            "flink",
            "models",
            "pipelines",
            "queues",
            "service",
            "spaces",
            "subject",
            "topics");

    /** An id with this prefix is no resource, but keeps the time of the last move of deleted ones. */
    static final String DELETED = "deleted/";

    /**
     * @param parts further ids that have this residency; one that ends with {@code *} is a prefix
     * @param movedMillis when its regions last changed while it may have had content; 0 if they never did. It grows with each such change in the table
     */
    public record Entry(Residency residency, List<String> parts, long movedMillis) {}

    private static boolean matchesAny(List<String> patterns, String id) {
        return patterns.stream()
                .anyMatch(
                        each -> each.endsWith("*") ? id.regionMatches(0, each, 0, each.length() - 1) : id.equals(each));
    }

    /** Returns the id of the resource that this one is a part of, or else the id itself. */
    public String ownerOf(String id) {
        for (Map.Entry<String, Entry> each : entries.entrySet()) {
            if (matchesAny(each.getValue().parts, id)) {
                return each.getKey();
            }
        }
        return id;
    }

    /** Returns nothing for a resource that never had a residency, and fails for an id of an unknown kind. */
    public Optional<Entry> find(String id) {
        Entry entry = entries.get(ownerOf(id));
        if (entry == null && !isKnown(id)) {
            // The rest of the id may be a client's key, which must not reach the log.
            throw new UnsupportedOperationException(
                    "No component declares resources of the kind \"" + kindOf(id) + "\".");
        }
        return Optional.ofNullable(entry);
    }

    private static boolean isKnown(String id) {
        return KINDS.contains(kindOf(id)) || id.equals(WHOLE_CLUSTER) || id.startsWith(DELETED);
    }

    private static String kindOf(String id) {
        return id.substring(0, Math.max(0, id.indexOf('/')));
    }

    public Residency of(String id) {
        return find(id).map(Entry::residency).orElse(Residency.ANYWHERE);
    }

    /** Returns the names of the restricted resources whose ids have this prefix. */
    public List<String> restricted(String prefix) {
        return entries.keySet().stream()
                .filter(id -> id.startsWith(prefix) && !id.startsWith(DELETED) && of(id).restricts())
                .map(id -> id.substring(prefix.length()))
                .sorted()
                .toList();
    }

    public boolean restrictsAny() {
        return !entries.isEmpty() && !restricted("").isEmpty();
    }

    /** Returns when content last had to move, or 0. */
    public long lastMove() {
        return lastMove(_ -> true);
    }

    /** Returns when content last had to leave the region, or 0. */
    public long lastMoveFrom(String region) {
        return lastMove(each -> !each.residency.allows(region));
    }

    private long lastMove(Predicate<Entry> wanted) {
        return entries.values().stream()
                .filter(wanted)
                .mapToLong(Entry::movedMillis)
                .max()
                .orElse(0);
    }

    /** Returns the table as it would be after a change. */
    public ResidencyTable with(String id, Residency residency, List<String> parts) {
        Map<String, Entry> next = new TreeMap<>(entries);
        next.put(id, new Entry(residency, parts, 0));
        return new ResidencyTable(next);
    }

    /** Returns why content may not be copied from one resource into another. */
    public Optional<String> exportRefusal(String from, String to) {
        Residency source = of(from);
        return of(to).isWithin(source) || matchesAny(source.exports(), to)
                ? Optional.empty()
                : Optional.of(ownerOf(from) + " must stay in " + source.describe() + ", and " + to
                        + " is not restricted to that: restrict it, or list it in the residency-exports of "
                        + ownerOf(from));
    }
}
