package meridian.spaces;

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
 * @param parent the shard that it was split from; 0 for none
 * @param children the shards that replace it, while it is being split
 * @param founders its initial members. Unless its space is everywhere, they are dropped once all voters have their replicas
 */
record Group(
        int number,
        int space,
        KeyRange range,
        String home,
        int parent,
        List<Integer> children,
        List<Member> founders,
        Assignment nodes) {
    /**
     * @param voters the nodes that are to vote; empty while that is not decided
     * @param leaving former voters that may still have a replica
     * @param leader the preferred one
     */
    record Assignment(Set<NodeId> voters, Set<NodeId> leaving, Optional<NodeId> leader) {
        Assignment {
            voters = new TreeSet<>(voters);
            leaving = new TreeSet<>(leaving);
        }

        Assignment(Set<NodeId> voters) {
            this(voters, Set.of(), Optional.empty());
        }

        List<NodeId> all() {
            return Stream.concat(voters.stream(), leaving.stream()).toList();
        }
    }

    /** Creates the entry of a new group, which has no children. */
    Group(int number, int space, KeyRange range, String home, int parent, List<Member> founders) {
        this(number, space, range, home, parent, List.of(), founders, new Assignment(Member.voters(founders)));
    }

    Set<NodeId> voters() {
        return nodes.voters;
    }

    boolean isSplitting() {
        return !children.isEmpty();
    }

    Group with(Assignment next) {
        return new Group(number, space, range, home, parent, children, founders, next);
    }

    Group withVoters(Set<NodeId> voters) {
        Set<NodeId> leaving = new TreeSet<>(nodes.all());
        leaving.removeAll(voters);
        return with(new Assignment(voters, leaving, nodes.leader.filter(voters::contains)));
    }

    Group withHome(String region) {
        return new Group(number, space, range, region, parent, children, founders, nodes);
    }

    Group withChildren(List<Integer> next) {
        return new Group(number, space, range, home, parent, next, founders, nodes);
    }

    Group started() {
        return new Group(number, space, range, home, parent, children, List.of(), nodes);
    }

    void write(ByteWriter out) {
        Consumer<NodeId> node = each -> out.text(each.name());
        out.varint(number)
                .varint(space)
                .bytes(range.start())
                .bytes(range.end())
                .text(home)
                .varint(parent)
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
                in.number(),
                in.list(in::number),
                in.list(() -> Member.read(in)),
                new Assignment(nodes.get(), nodes.get(), nodes.get().stream().findFirst()));
    }
}
