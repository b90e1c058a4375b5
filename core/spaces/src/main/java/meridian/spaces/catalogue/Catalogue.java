package meridian.spaces.catalogue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.raft.Member;
import meridian.spaces.Restriction;
import meridian.spaces.Spaces;
import meridian.store.log.StoreCodec;
import meridian.store.shard.Layout;

/**
 * The nodes' regions and the spaces: a part of the system group's state that is outside all key ranges. Every node has
 * it.
 *
 * @param home of the default space; empty if its leader may be anywhere
 * @param lastNumber of the most recently created space or group
 * @param deletions of spaces whose names are not free yet
 * @param groups of all spaces, by number
 */
public record Catalogue(
        String home,
        int lastNumber,
        List<Site> sites,
        List<Space> spaces,
        List<Deletion> deletions,
        SortedMap<Integer, Group> groups) {

    /**
     * A node that has not seen a deletion keeps serving the space, and a partitioned region may hold its majority. The
     * name thus stays reserved until every member has released it; otherwise two groups would serve the same keys.
     *
     * @param holders have not yet confirmed that they deleted their replica
     */
    record Deletion(int number, String name, List<NodeId> holders) {}

    public Catalogue(String home, int lastNumber, List<Site> sites) {
        this(home, lastNumber, sites, List.of(), List.of(), new TreeMap<>());
    }

    public Optional<Group> group(int number) {
        return Optional.ofNullable(groups.get(number));
    }

    public Space spaceOf(Group group) {
        return space(group.space()).orElseThrow();
    }

    /** In key order; a parent precedes its children. */
    public List<Group> groupsOf(Space space) {
        return groups.values().stream()
                .filter(group -> group.space() == space.number())
                .sorted(Comparator.comparing(group -> group.range().start()))
                .toList();
    }

    /** The groups that only some nodes have. */
    public List<Group> assigned() {
        return groups.values().stream().filter(this::isAssigned).toList();
    }

    boolean isAssigned(Group group) {
        return group.number() != group.space() || !spaceOf(group).isEverywhere();
    }

    /** Whether it has started, and takes part in no split, merge or move. */
    public boolean isSettled(Group group) {
        return group.founders().isEmpty()
                && !group.isRetiring()
                && !hasParents(group)
                && group.nodes().leaving().isEmpty();
    }

    /** Returns whether the shards that it replaces have not been retired yet. They are retired together. */
    public boolean hasParents(Group group) {
        return !group.parents().isEmpty() && groups.containsKey(group.parents().getFirst());
    }

    /** Returns the number of a retiring shard, and in a merge also that of its neighbour. */
    public List<Integer> retiringWith(Group parent) {
        return group(parent.children().getFirst()).orElseThrow().parents();
    }

    /** Counts the replicas, without those of retiring shards. */
    public Map<NodeId, Integer> replicasByNode() {
        List<NodeId> everywhere = sites.stream().map(Site::node).toList();
        Map<NodeId, Integer> replicas = new HashMap<>();
        for (Group group : groups.values()) {
            if (!group.isRetiring()) {
                (isAssigned(group) ? group.voters() : everywhere)
                        .forEach(node -> replicas.merge(node, 1, Integer::sum));
            }
        }
        return replicas;
    }

    public long replicasOn(NodeId node) {
        return replicasByNode().getOrDefault(node, 0);
    }

    public Optional<Space> space(String name) {
        return spaces.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    public Optional<Space> space(int number) {
        return spaces.stream().filter(each -> each.number() == number).findFirst();
    }

    public boolean hasSeveralRegions() {
        return sites.stream().map(Site::region).distinct().count() > 1;
    }

    /** Differs from a space that a lagging catalogue does not know yet. */
    public boolean isDeleted(int number) {
        return number <= lastNumber
                && !groups.containsKey(number)
                && spaces.stream().noneMatch(each -> each.number() == number);
    }

    /** Empty if the node has not announced it yet. */
    public String region(NodeId node) {
        return sites.stream()
                .filter(each -> each.node().equals(node))
                .map(Site::region)
                .findFirst()
                .orElse("");
    }

    public List<Site> sitesOf(List<Member> members) {
        return sites.stream()
                .filter(site -> members.stream().anyMatch(each -> each.node().equals(site.node())))
                .toList();
    }

    /** Drops the sites of former members. */
    public Catalogue with(Site site, List<Member> members) {
        List<Site> next = new ArrayList<>(sitesOf(members));
        next.removeIf(each -> each.node().equals(site.node()));
        next.add(site);
        return new Catalogue(home, lastNumber, next, spaces, deletions, groups);
    }

    public Catalogue with(Space space) {
        List<Space> next = new ArrayList<>(others(space));
        next.add(space);
        next.sort(Comparator.comparing(Space::name));
        Catalogue changed = new Catalogue(home, Math.max(lastNumber, space.number()), sites, next, deletions, groups);
        return space.isEverywhere() ? changed.with(onlyGroup(space, votersOf(space.number()))) : changed;
    }

    private static Group onlyGroup(Space space, Set<NodeId> voters) {
        return new Group(space.number(), space.number(), KeyRange.ALL, space.home(), space.founders())
                .with(new Group.Assignment(voters));
    }

    public Catalogue with(Group group) {
        return with(List.of(group));
    }

    /** Adds or replaces groups. This copies the map of all groups, so a caller collects its changes first. */
    public Catalogue with(Collection<Group> changed) {
        if (changed.isEmpty()) {
            return this;
        }
        SortedMap<Integer, Group> next = new TreeMap<>(groups);
        changed.forEach(group -> next.put(group.number(), group));
        return new Catalogue(home, Math.max(lastNumber, next.lastKey()), sites, spaces, deletions, next);
    }

    public Catalogue without(Predicate<Group> retired) {
        SortedMap<Integer, Group> next = new TreeMap<>(groups);
        next.values().removeIf(retired);
        return new Catalogue(home, lastNumber, sites, spaces, deletions, next);
    }

    /** Lists the children. They start on the parent's nodes, once it is sealed. */
    public Catalogue splitting(Group parent, Bytes key, boolean pinned, List<Member> founders) {
        List<Integer> parents = List.of(parent.number());
        return with(List.of(
                parent.withChildren(List.of(lastNumber + 1, lastNumber + 2)),
                parent.child(lastNumber + 1, new KeyRange(parent.range().start(), key), parents, founders),
                parent.child(lastNumber + 2, new KeyRange(key, parent.range().end()), parents, founders)
                        .withPin(pinned)));
    }

    /** Lists the child of two neighbours that are on the same nodes. It starts there once both are sealed. */
    public Catalogue merging(Group lower, Group upper, List<Member> founders) {
        List<Integer> children = List.of(lastNumber + 1);
        return with(List.of(
                lower.withChildren(children),
                upper.withChildren(children),
                lower.child(
                        lastNumber + 1,
                        new KeyRange(lower.range().start(), upper.range().end()),
                        List.of(lower.number(), upper.number()),
                        founders)));
    }

    private List<Space> others(Space space) {
        return spaces.stream().filter(each -> each.number() != space.number()).toList();
    }

    public Catalogue deleting(Space space, List<NodeId> holders) {
        List<Deletion> next = new ArrayList<>(deletions);
        next.add(new Deletion(space.number(), space.name(), holders));
        return new Catalogue(home, lastNumber, sites, others(space), next, groups)
                .without(group -> group.space() == space.number());
    }

    /** The members that may still serve a deleted space of this name. */
    public List<NodeId> holders(String name, List<NodeId> members) {
        return deletions.stream()
                .filter(each -> each.name.equals(name))
                .flatMap(each -> each.holders.stream())
                .filter(members::contains)
                .distinct()
                .toList();
    }

    /** Records that the node no longer holds these groups; former members hold none either. */
    public Catalogue releasing(NodeId node, Set<Integer> numbers, List<NodeId> members) {
        List<Deletion> next = new ArrayList<>();
        for (Deletion each : deletions) {
            List<NodeId> left = each.holders.stream()
                    .filter(holder ->
                            members.contains(holder) && !(holder.equals(node) && numbers.contains(each.number)))
                    .toList();
            if (!left.isEmpty()) {
                next.add(new Deletion(each.number, each.name, left));
            }
        }
        return new Catalogue(home, lastNumber, sites, spaces, next, groups);
    }

    public Catalogue withHome(String region) {
        return new Catalogue(region, lastNumber, sites, spaces, deletions, groups);
    }

    /** Empty if they are not decided. */
    public Set<NodeId> votersOf(int number) {
        return group(number).map(Group::voters).orElse(Set.of());
    }

    public Catalogue withVoters(int number, Set<NodeId> nodes) {
        Group group = group(number).orElseThrow();
        return with(group.withVoters(spaceOf(group), nodes));
    }

    /** Replaces a space's restrictions. If it has been on every node, those that do not vote begin to leave its group. */
    public Catalogue restricting(Space space, List<Restriction> restrictions) {
        Space next = space.with(space.replication().with(restrictions));
        if (space.isEverywhere() == next.isEverywhere()) {
            return with(next);
        }
        Group group = group(space.number()).orElseThrow();
        Set<NodeId> all = sites.stream().map(Site::node).collect(Collectors.toSet());
        return with(next).with(group.with(new Group.Assignment(all)).withVoters(group.voters()));
    }

    /** Returns all rows as one value, for a backup. */
    public Bytes encode() {
        ByteWriter out = new ByteWriter(1 << 10);
        return out.list(
                        CatalogueFormat.rows(this).entrySet(),
                        row -> out.bytes(row.getKey()).bytes(row.getValue()))
                .toBytes();
    }

    public static Catalogue decode(Bytes bytes) {
        return CatalogueFormat.read(
                bytes.isEmpty() ? new TreeMap<>() : StoreCodec.readRows(new ByteReader(bytes.array())));
    }

    public List<Space> ofClients() {
        return spaces.stream().filter(each -> !each.isInternal()).toList();
    }

    /** What routing needs. */
    public Layout layout() {
        List<NodeId> everywhere = sites.stream().map(Site::node).toList();
        Layout.Group first = new Layout.Group(0, KeyRange.ALL, everywhere, false, List.of(), List.of());
        Map<Integer, Layout.Group> all = new HashMap<>(Map.of(0, first));
        // Children have greater numbers than their parent.
        groups.reversed()
                .forEach((number, group) -> all.put(
                        number,
                        new Layout.Group(
                                number,
                                group.range(),
                                spaceOf(group).isEverywhere()
                                        ? everywhere
                                        : group.nodes().all(),
                                group.children().stream()
                                        .anyMatch(child -> group(child)
                                                .orElseThrow()
                                                .founders()
                                                .isEmpty()),
                                group.children().stream().map(all::get).toList(),
                                group.parents())));
        Map<String, Layout.Keyspace> keyspaces = new HashMap<>();
        keyspaces.put(
                Spaces.DEFAULT,
                new Layout.Keyspace(
                        0, Spaces.DEFAULT, false, false, false, 0, new TreeMap<>(Map.of(Bytes.EMPTY, first))));
        for (Space space : spaces) {
            NavigableMap<Bytes, Layout.Group> own = new TreeMap<>();
            groupsOf(space).stream()
                    .filter(group -> !hasParents(group))
                    .forEach(group -> own.put(group.range().start(), all.get(group.number())));
            if (space.paxos().isEmpty()) {
                keyspaces.put(
                        space.name(),
                        new Layout.Keyspace(
                                space.number(),
                                space.name(),
                                space.replication().sharded(),
                                space.isInternal(),
                                space.replication().full(),
                                space.quotaBytes(),
                                own));
            }
        }
        return new Layout(keyspaces, all, lastNumber);
    }
}
