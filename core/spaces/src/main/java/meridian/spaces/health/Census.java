package meridian.spaces.health;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import meridian.base.NodeId;
import meridian.raft.Member;

/** Asks nodes for the current progress of their replicas, for a decision that cannot rely on their last {@link Reports}. */
@FunctionalInterface
public interface Census {
    /** Asks all nodes for all groups. The result lacks the nodes that do not respond. */
    CompletableFuture<Map<NodeId, NodeState>> take();

    /** Asks at least these members for at least this group. */
    default CompletableFuture<Map<NodeId, NodeState>> take(int group, List<Member> members) {
        return take();
    }
}
