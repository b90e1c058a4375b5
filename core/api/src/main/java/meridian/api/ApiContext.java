package meridian.api;

import meridian.access.AuditTrail;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.cluster.Cluster;
import meridian.cluster.Residencies;

/** The parts of its node that the {@link Api} uses. */
public interface ApiContext {
    /** Decides by the users and roles that this node has applied. */
    Authorizer authorizer(Caller caller);

    AuditTrail audit();

    /** Waits until this node has applied all acknowledged changes, or throws a refusal. */
    void catchUp();

    Cluster cluster();

    ClusterLocks locks();

    default Residencies residencies() {
        return cluster().residencies();
    }
}
