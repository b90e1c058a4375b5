package meridian.spaces;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.raft.Member;

/**
 * The nodes' regions and the spaces: a part of the system group's state that is outside all key ranges. Every node has
 * it.
 *
 * @param home of the default space; empty if its leader may be anywhere
 * @param lastNumber of the most recently created space
 * @param deletions of spaces whose names are not free yet
 * @param voters the nodes that are to vote, by the number of a Raft group; absent until the {@link Placer} has decided
 */
record Catalogue(
        String home,
        int lastNumber,
        List<Site> sites,
        List<Space> spaces,
        List<Deletion> deletions,
        Map<Integer, Set<NodeId>> voters) {
    private static final int FORMAT = 1;

    /**
     * A node that has not seen a deletion keeps serving the space, and a partitioned region may hold its majority. The
     * name thus stays reserved until every member has released it; otherwise two groups would serve the same keys.
     *
     * @param holders have not yet confirmed that they deleted their replica
     */
    record Deletion(int number, String name, List<NodeId> holders) {}

    Catalogue(String home, int lastNumber, List<Site> sites, List<Space> spaces) {
        this(home, lastNumber, sites, spaces, List.of(), Map.of());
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
        return number <= lastNumber && spaces.stream().noneMatch(each -> each.number() == number);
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
        return new Catalogue(home, lastNumber, next, spaces, deletions, voters);
    }

    Catalogue with(Space space) {
        List<Space> next = new ArrayList<>(others(space));
        next.add(space);
        next.sort(Comparator.comparing(Space::name));
        return new Catalogue(home, Math.max(lastNumber, space.number()), sites, next, deletions, voters);
    }

    private List<Space> others(Space space) {
        return spaces.stream().filter(each -> each.number() != space.number()).toList();
    }

    Catalogue deleting(Space space, List<NodeId> holders) {
        List<Deletion> next = new ArrayList<>(deletions);
        next.add(new Deletion(space.number(), space.name(), holders));
        return new Catalogue(home, lastNumber, sites, others(space), next, voters).withVoters(space.number(), Set.of());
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
        return new Catalogue(home, lastNumber, sites, spaces, next, voters);
    }

    Catalogue withHome(String region) {
        return new Catalogue(region, lastNumber, sites, spaces, deletions, voters);
    }

    /** Empty if they are not decided. */
    Set<NodeId> votersOf(int number) {
        return voters.getOrDefault(number, Set.of());
    }

    Catalogue withVoters(int number, Set<NodeId> nodes) {
        Map<Integer, Set<NodeId>> next = new TreeMap<>(voters);
        next.put(number, new TreeSet<>(nodes));
        next.remove(number, Set.of());
        return new Catalogue(home, lastNumber, sites, spaces, deletions, next);
    }

    Bytes encode() {
        ByteWriter out =
                new ByteWriter(1 << 10).u8(FORMAT).text(home).varint(lastNumber).varint(sites.size());
        sites.forEach(site -> out.text(site.node().name()).text(site.region()).text(site.zone()));
        out.varint(spaces.size());
        spaces.forEach(space -> space.write(out));
        out.list(
                deletions,
                each -> out.varint(each.number).text(each.name).list(each.holders, node -> out.text(node.name())));
        // Older versions drop this when they write, and it is then decided again.
        out.list(
                List.copyOf(voters.keySet()),
                number -> out.varint(number).list(List.copyOf(votersOf(number)), node -> out.text(node.name())));
        return Bytes.wrap(out.toArray());
    }

    static Catalogue decode(Bytes bytes) {
        if (bytes.isEmpty()) {
            return new Catalogue("", 0, List.of(), List.of());
        }
        ByteReader in = new ByteReader(bytes.array());
        if (in.u8() != FORMAT) {
            throw new ByteReader.Malformed("a catalogue of an unknown format");
        }
        return new Catalogue(
                in.text(),
                in.number(),
                in.list(() -> new Site(new NodeId(in.text()), in.text(), in.text())),
                in.list(() -> Space.read(in)),
                in.hasMore() ? in.list(() -> deletion(in)) : List.of(),
                readVoters(in));
    }

    private static Map<Integer, Set<NodeId>> readVoters(ByteReader in) {
        Map<Integer, Set<NodeId>> voters = new TreeMap<>();
        for (int left = in.hasMore() ? in.count() : 0; left > 0; left--) {
            voters.put(in.number(), new TreeSet<>(in.list(() -> new NodeId(in.text()))));
        }
        return voters;
    }

    private static Deletion deletion(ByteReader in) {
        return new Deletion(in.number(), in.text(), in.list(() -> new NodeId(in.text())));
    }

    List<Space> ofClients() {
        return spaces.stream()
                .filter(each -> !each.name().startsWith(Spaces.INTERNAL))
                .toList();
    }
}
