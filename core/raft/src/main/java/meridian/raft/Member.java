package meridian.raft;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;

/**
 * A member of a group.
 *
 * @param incarnation changes when the node has lost its data and returns empty: it is then another member, because it
 *     has forgotten its votes
 * @param peer its peer address
 * @param client its client URL
 * @param metrics its metrics URL
 */
public record Member(NodeId node, long incarnation, Address peer, String client, String metrics, boolean learner) {
    public static Set<NodeId> voters(List<Member> members) {
        return members.stream()
                .filter(each -> !each.learner)
                .map(Member::node)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public void write(ByteWriter out) {
        out.text(node.name())
                .u64(incarnation)
                .text(peer.toString())
                .text(client)
                .text(metrics)
                .bool(learner);
    }

    public static Member read(ByteReader in) {
        return new Member(new NodeId(in.text()), in.u64(), Address.parse(in.text()), in.text(), in.text(), in.bool());
    }

    /** Ignores role and addresses. */
    public boolean isSameAs(Member other) {
        return node.equals(other.node) && incarnation == other.incarnation;
    }

    /** Returns this member with the addresses of another. */
    public Member at(Member other) {
        return new Member(node, incarnation, other.peer, other.client, other.metrics, learner);
    }

    public Member withVote() {
        return new Member(node, incarnation, peer, client, metrics, false);
    }

    public Member asLearner() {
        return new Member(node, incarnation, peer, client, metrics, true);
    }
}
