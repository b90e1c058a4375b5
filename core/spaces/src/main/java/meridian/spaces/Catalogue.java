package meridian.spaces;

import java.util.ArrayList;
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
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.raft.Member;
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
record Catalogue(
        String home,
        int lastNumber,
        List<Site> sites,
        List<Space> spaces,
        List<Deletion> deletions,
        SortedMap<Integer, Group> groups) {
    private static final int FORMAT = 1;

    /**
     * A node that has not seen a deletion keeps serving the space, and a partitioned region may hold its majority. The
     * name thus stays reserved until every member has released it; otherwise two groups would serve the same keys.
     *
     * @param holders have not yet confirmed that they deleted their replica
     */
    record Deletion(int number, String name, List<NodeId> holders) {}

    Catalogue(String home, int lastNumber, List<Site> sites) {
        this(home, lastNumber, sites, List.of(), List.of(), new TreeMap<>());
    }

    Optional<Group> group(int number) {
        return Optional.ofNullable(groups.get(number));
    }

    Space spaceOf(Group group) {
        return space(group.space()).orElseThrow();
    }

    /** In key order; a parent precedes its children. */
    List<Group> groupsOf(Space space) {
        return groups.values().stream()
                .filter(group -> group.space() == space.number())
                .sorted(Comparator.comparing(group -> group.range().start()))
                .toList();
    }

    /** The groups that only some nodes have. */
    List<Group> assigned() {
        return groups.values().stream()
                .filter(group -> group.number() != group.space())
                .toList();
    }

    /** Whether it has started, and takes part in no split or move. */
    boolean isSettled(Group group) {
        return group.founders().isEmpty()
                && !group.isSplitting()
                && !groups.containsKey(group.parent())
                && group.nodes().leaving().isEmpty();
    }

    /** Without the parents of splits. */
    long replicasOn(NodeId node) {
        return groups.values().stream()
                .filter(group -> !group.isSplitting()
                        && (group.number() == group.space() || group.voters().contains(node)))
                .count();
    }

    Optional<Space> space(String name) {
        return spaces.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    Optional<Space> space(int number) {
        return spaces.stream().filter(each -> each.number() == number).findFirst();
    }

    boolean hasSeveralRegions() {
        return sites.stream().map(Site::region).distinct().count() > 1;
    }

    /** Differs from a space that a lagging catalogue does not know yet. */
    boolean isDeleted(int number) {
        return number <= lastNumber
                && !groups.containsKey(number)
                && spaces.stream().noneMatch(each -> each.number() == number);
    }

    /** Empty if the node has not announced it yet. */
    String region(NodeId node) {
        return sites.stream()
                .filter(each -> each.node().equals(node))
                .map(Site::region)
                .findFirst()
                .orElse("");
    }

    List<Site> sitesOf(List<Member> members) {
        return sites.stream()
                .filter(site -> members.stream().anyMatch(each -> each.node().equals(site.node())))
                .toList();
    }

    /** Drops the sites of former members. */
    Catalogue with(Site site, List<Member> members) {
        List<Site> next = new ArrayList<>(sitesOf(members));
        next.removeIf(each -> each.node().equals(site.node()));
        next.add(site);
        return new Catalogue(home, lastNumber, next, spaces, deletions, groups);
    }

    Catalogue with(Space space) {
        List<Space> next = new ArrayList<>(others(space));
        next.add(space);
        next.sort(Comparator.comparing(Space::name));
        Catalogue changed = new Catalogue(home, Math.max(lastNumber, space.number()), sites, next, deletions, groups);
        return space.isEverywhere() ? changed.with(onlyGroup(space, votersOf(space.number()))) : changed;
    }

    private static Group onlyGroup(Space space, Set<NodeId> voters) {
        return new Group(space.number(), space.number(), KeyRange.ALL, space.home(), 0, space.founders())
                .with(new Group.Assignment(voters));
    }

    Catalogue with(Group group) {
        SortedMap<Integer, Group> next = new TreeMap<>(groups);
        next.put(group.number(), group);
        return new Catalogue(home, Math.max(lastNumber, group.number()), sites, spaces, deletions, next);
    }

    Catalogue without(Predicate<Group> retired) {
        SortedMap<Integer, Group> next = new TreeMap<>(groups);
        next.values().removeIf(retired);
        return new Catalogue(home, lastNumber, sites, spaces, deletions, next);
    }

    /** Lists the children. They start on the parent's nodes, once it is sealed. */
    Catalogue splitting(Group parent, Bytes key, List<Member> founders) {
        return with(parent.withChildren(List.of(lastNumber + 1, lastNumber + 2)))
                .with(new Group(
                        lastNumber + 1,
                        parent.space(),
                        new KeyRange(parent.range().start(), key),
                        parent.home(),
                        parent.number(),
                        founders))
                .with(new Group(
                        lastNumber + 2,
                        parent.space(),
                        new KeyRange(key, parent.range().end()),
                        parent.home(),
                        parent.number(),
                        founders));
    }

    private List<Space> others(Space space) {
        return spaces.stream().filter(each -> each.number() != space.number()).toList();
    }

    Catalogue deleting(Space space, List<NodeId> holders) {
        List<Deletion> next = new ArrayList<>(deletions);
        next.add(new Deletion(space.number(), space.name(), holders));
        return new Catalogue(home, lastNumber, sites, others(space), next, groups)
                .without(group -> group.space() == space.number());
    }

    /** The members that may still serve a deleted space of this name. */
    List<NodeId> holders(String name, List<NodeId> members) {
        return deletions.stream()
                .filter(each -> each.name.equals(name))
                .flatMap(each -> each.holders.stream())
                .filter(members::contains)
                .distinct()
                .toList();
    }

    /** Records that the node no longer holds these groups; former members hold none either. */
    Catalogue releasing(NodeId node, Set<Integer> numbers, List<NodeId> members) {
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

    Catalogue withHome(String region) {
        return new Catalogue(region, lastNumber, sites, spaces, deletions, groups);
    }

    /** Empty if they are not decided. */
    Set<NodeId> votersOf(int number) {
        return group(number).map(Group::voters).orElse(Set.of());
    }

    Catalogue withVoters(int number, Set<NodeId> nodes) {
        Group group = group(number).orElseThrow();
        return with(spaceOf(group).isEverywhere() ? group.with(new Group.Assignment(nodes)) : group.withVoters(nodes));
    }

    Bytes encode() {
        ByteWriter out =
                new ByteWriter(1 << 10).u8(FORMAT).text(home).varint(lastNumber).varint(sites.size());
        sites.forEach(site -> out.text(site.node().name()).text(site.region()).text(site.zone()));
        out.list(spaces, space -> space.write(out));
        out.list(
                deletions,
                each -> out.varint(each.number).text(each.name).list(each.holders, node -> out.text(node.name())));
        out.list(groups.values(), group -> group.write(out));
        return Bytes.wrap(out.toArray());
    }

    static Catalogue decode(Bytes bytes) {
        if (bytes.isEmpty()) {
            return new Catalogue("", 0, List.of());
        }
        ByteReader in = new ByteReader(bytes.array());
        if (in.u8() != FORMAT) {
            throw new ByteReader.Malformed("a catalogue of an unknown format");
        }
        String home = in.text();
        int lastNumber = in.number();
        List<Site> sites = in.list(() -> new Site(new NodeId(in.text()), in.text(), in.text()));
        List<Space> spaces = in.list(() -> Space.read(in));
        List<Deletion> deletions = in.list(() -> deletion(in));
        SortedMap<Integer, Group> groups = new TreeMap<>();
        in.list(() -> Group.read(in)).forEach(group -> groups.put(group.number(), group));
        return new Catalogue(home, lastNumber, sites, spaces, deletions, groups);
    }

    private static Deletion deletion(ByteReader in) {
        return new Deletion(in.number(), in.text(), in.list(() -> new NodeId(in.text())));
    }

    List<Space> ofClients() {
        return spaces.stream().filter(each -> !each.isInternal()).toList();
    }

    /** What routing needs. */
    Layout layout() {
        List<NodeId> everywhere = sites.stream().map(Site::node).toList();
        Layout.Group first = new Layout.Group(0, KeyRange.ALL, everywhere, false, List.of());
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
                                group.children().stream().map(all::get).toList())));
        Map<String, Layout.Keyspace> keyspaces = new HashMap<>();
        keyspaces.put(
                Spaces.DEFAULT,
                new Layout.Keyspace(
                        0, Spaces.DEFAULT, false, false, false, 0, new TreeMap<>(Map.of(Bytes.EMPTY, first))));
        for (Space space : spaces) {
            NavigableMap<Bytes, Layout.Group> own = new TreeMap<>();
            groupsOf(space).stream()
                    .filter(group -> !groups.containsKey(group.parent()))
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
