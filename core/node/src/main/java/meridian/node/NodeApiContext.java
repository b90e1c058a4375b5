package meridian.node;

import meridian.access.AuditTrail;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.api.ApiContext;
import meridian.api.ClusterLocks;
import meridian.api.StoreReplies;
import meridian.cluster.Cluster;
import meridian.component.NodeContext;

/** Gives the administration API the parts of this node. */
record NodeApiContext(NodeContext node, ClusterLocks locks) implements ApiContext {
    @Override
    public Authorizer authorizer(Caller caller) {
        return node.access().authorizer(caller);
    }

    @Override
    public AuditTrail audit() {
        return node.audit();
    }

    @Override
    public void catchUp() {
        StoreReplies.await(node.group().catchUp());
    }

    @Override
    public Cluster cluster() {
        return node.cluster();
    }
}
