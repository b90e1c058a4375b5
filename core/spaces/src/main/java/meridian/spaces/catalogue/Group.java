package meridian.spaces.catalogue;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.raft.Member;

/**
 * The catalogue entry of a replication group: a shard, or a whole space.
 *
 * @param range never changes
 * @param pinned whether a user has chosen its first key, so that it is not merged with the shard before it
 * @param parents the shard that it was split from, or the two that it was merged from, in key order
 * @param children the shards that replace it, while it is being split or merged
 * @param founders its initial members. Unless its space is everywhere, they are dropped once all voters have their replicas
 */
public record Group(
        int number,
        int space,
        KeyRange range,
        String home,
        boolean pinned,
        List<Integer> parents,
        List<Integer> children,
        List<Member> founders,
        Assignment nodes) {
    /**
     * @param voters the nodes that are to vote; empty while that is not decided
     * @param leaving former voters that may still have a replica
     * @param leader the preferred one
     */
    public record Assignment(Set<NodeId> voters, Set<NodeId> leaving, Optional<NodeId> leader) {
        public Assignment {
            voters = new TreeSet<>(voters);
            leaving = new TreeSet<>(leaving);
        }

        Assignment(Set<NodeId> voters) {
            this(voters, Set.of(), Optional.empty());
        }

        public List<NodeId> all() {
            return Stream.concat(voters.stream(), leaving.stream()).toList();
        }
    }

    /** Creates the entry of a new group, which has neither parents nor children. */
    public Group(int number, int space, KeyRange range, String home, List<Member> founders) {
        this(
                number,
                space,
                range,
                home,
                false,
                List.of(),
                List.of(),
                founders,
                new Assignment(Member.voters(founders)));
    }

    /** Returns those of the cluster's members that are to start a group. */
    public static List<Member> founders(List<Member> members, Collection<NodeId> voters) {
        return members.stream()
                .filter(each -> voters.contains(each.node()))
                .map(Member::withVote)
                .toList();
    }

    /** Creates the entry of a shard that takes over keys of this one. */
    Group child(int childNumber, KeyRange keys, List<Integer> allParents, List<Member> members) {
        return new Group(
                childNumber,
                space,
                keys,
                home,
                pinned,
                allParents,
                List.of(),
                members,
                new Assignment(Member.voters(members)));
    }

    public Group withPin(boolean pin) {
        return new Group(number, space, range, home, pin, parents, children, founders, nodes);
    }

    public boolean isMerged() {
        return parents.size() > 1;
    }

    public Set<NodeId> voters() {
        return nodes.voters;
    }

    /** Returns whether a split or a merge is replacing it. */
    public boolean isRetiring() {
        return !children.isEmpty();
    }

    public Group with(Assignment next) {
        return new Group(number, space, range, home, pinned, parents, children, founders, next);
    }

    /** A former voter of a space that is everywhere keeps its replica. */
    public Group withVoters(Space of, Set<NodeId> voters) {
        return of.isEverywhere() ? with(new Assignment(voters)) : withVoters(voters);
    }

    public Group withVoters(Set<NodeId> voters) {
        Set<NodeId> leaving = new TreeSet<>(nodes.all());
        leaving.removeAll(voters);
        return with(new Assignment(voters, leaving, nodes.leader.filter(voters::contains)));
    }

    public Group withHome(String region) {
        return new Group(number, space, range, region, pinned, parents, children, founders, nodes);
    }

    Group withChildren(List<Integer> next) {
        return new Group(number, space, range, home, pinned, parents, next, founders, nodes);
    }

    public Group started() {
        return new Group(number, space, range, home, pinned, parents, children, List.of(), nodes);
    }

    void write(ByteWriter out) {
        Consumer<NodeId> node = each -> out.text(each.name());
        out.varint(number)
                .varint(space)
                .bytes(range.start())
                .bytes(range.end())
                .text(home)
                .bool(pinned)
                .list(parents, parent -> out.varint(parent))
                .list(children, child -> out.varint(child))
                .list(founders, each -> each.write(out))
                .list(nodes.voters, node)
                .list(nodes.leaving, node)
                .list(nodes.leader.stream().toList(), node);
    }

    static Group read(ByteReader in) {
        Supplier<Set<NodeId>> nodes = () -> new TreeSet<>(in.list(() -> new NodeId(in.text())));
        return new Group(
                in.number(),
                in.number(),
                new KeyRange(in.bytes(), in.bytes()),
                in.text(),
                in.bool(),
                in.list(in::number),
                in.list(in::number),
                in.list(() -> Member.read(in)),
                new Assignment(nodes.get(), nodes.get(), nodes.get().stream().findFirst()));
    }
}
