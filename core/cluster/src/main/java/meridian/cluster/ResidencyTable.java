package meridian.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The residencies of all resources that have or have had one, by ids such as {@code topics/orders}. It is immutable. */
public record ResidencyTable(Map<ResourceId, Entry> entries) {
    public static final ResidencyTable EMPTY = new ResidencyTable(Map.of());

    /** Stands for content that belongs to no resource, and so cannot have a residency. No export can name it. */
    public static final ResourceId WHOLE_CLUSTER = ResourceType.NONE.id("the whole cluster");

    /** An id of this type is no resource, but keeps the time of the last move of deleted ones. */
    static final ResourceType DELETED = new ResourceType("deleted");

    /**
     * @param parts further ids that have this residency, which may be {@link ResourceType#prefix prefixes}
     * @param movedMillis when its regions last changed while it may have had content; 0 if they never did. It grows with each such change in the table
     */
    public record Entry(Residency residency, List<ResourceId> parts, long movedMillis) {}

    private static boolean matchesAny(List<ResourceId> patterns, ResourceId id) {
        return patterns.stream().anyMatch(each -> each.covers(id));
    }

    /** Returns the id of the resource that this one is a part of, or else the id itself. */
    public ResourceId ownerOf(ResourceId id) {
        for (Map.Entry<ResourceId, Entry> each : entries.entrySet()) {
            if (matchesAny(each.getValue().parts, id)) {
                return each.getKey();
            }
        }
        return id;
    }

    /** Returns nothing for a resource that never had a residency, and fails for an id of another type than those {@link ResourceType#WITH_RESIDENCY with residencies}. */
    public Optional<Entry> find(ResourceId id) {
        Entry entry = entries.get(ownerOf(id));
        if (entry == null && !isKnown(id)) {
            // The rest of the id may be a client's key, which must not reach the log.
            throw new UnsupportedOperationException(
                    "No component declares resources of the kind \"" + id.type().word() + "\".");
        }
        return Optional.ofNullable(entry);
    }

    private static boolean isKnown(ResourceId id) {
        return ResourceType.WITH_RESIDENCY.contains(id.type()) || id.equals(WHOLE_CLUSTER) || id.is(DELETED);
    }

    public Residency of(ResourceId id) {
        return find(id).map(Entry::residency).orElse(Residency.ANYWHERE);
    }

    /** Returns the resources that are restricted to some regions, in order. */
    public List<ResourceId> restricted() {
        return entries.keySet().stream()
                .filter(id -> !id.is(DELETED) && of(id).restricts())
                .sorted()
                .toList();
    }

    /** Returns the names of the restricted resources of a type. */
    public List<String> restricted(ResourceType type) {
        return restricted().stream()
                .filter(id -> id.is(type))
                .map(ResourceId::name)
                .toList();
    }

    public boolean restrictsAny() {
        return !entries.isEmpty() && !restricted().isEmpty();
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
    public ResidencyTable with(ResourceId id, Residency residency, List<ResourceId> parts) {
        Map<ResourceId, Entry> next = new TreeMap<>(entries);
        next.put(id, new Entry(residency, parts, 0));
        return new ResidencyTable(next);
    }

    /** Returns why content may not be copied from one resource into another. */
    public Optional<String> exportRefusal(ResourceId from, ResourceId to) {
        Residency source = of(from);
        return of(to).isWithin(source) || matchesAny(source.exports(), to)
                ? Optional.empty()
                : Optional.of(ownerOf(from) + " must stay in " + source.describe() + ", and " + to
                        + " is not restricted to that: restrict it, or list it in the residency-exports of "
                        + ownerOf(from));
    }
}
