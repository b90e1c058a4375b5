package meridian.spaces;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import meridian.base.NodeId;

/** Collects the progress of all nodes' replicas. */
@FunctionalInterface
interface Census {
    /** Without the nodes that do not respond. */
    CompletableFuture<Map<NodeId, NodeState>> take();
}
