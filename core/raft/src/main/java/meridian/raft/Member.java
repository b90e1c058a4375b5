package meridian.raft;

import meridian.base.Address;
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
    /** Ignores role and addresses. */
    public boolean isSameAs(Member other) {
        return node.equals(other.node) && incarnation == other.incarnation;
    }

    public Member withVote() {
        return new Member(node, incarnation, peer, client, metrics, false);
    }

    public Member asLearner() {
        return new Member(node, incarnation, peer, client, metrics, true);
    }
}
