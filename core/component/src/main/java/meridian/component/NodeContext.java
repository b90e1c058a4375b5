package meridian.component;

import java.nio.file.Path;
import meridian.access.AuditTrail;
import meridian.api.Api;
import meridian.base.Encryption;
import meridian.base.Environment;
import meridian.cluster.Cluster;
import meridian.cluster.Jobs;
import meridian.cluster.Residencies;
import meridian.cluster.SystemState;
import meridian.net.NettyTransport;
import meridian.server.EventLoops;
import meridian.server.Metrics;
import meridian.server.PrivateNetwork;
import meridian.server.Watchdog;
import meridian.server.sandbox.Sandboxes;
import meridian.store.GroupControl;
import meridian.store.Store;

/** Gives a component access to the parts of its node. Components reach each other through {@link #services}. */
public interface NodeContext {
    NodeLocality locality();

    NodeSettings settings();

    /** Returns the node's data folder. Each component stores its data in a subfolder of its name. */
    Path folder();

    /** Returns the disk, randomness and clocks. The time of day is the cluster's once the time component has started. */
    Environment environment();

    EventLoops loops();

    /** Returns the transport for bulk messages to other nodes. Small calls use {@link Cluster#rpc}. */
    NettyTransport links();

    Listeners listeners();

    Jobs jobs();

    Metrics metrics();

    Watchdog watchdog();

    DiskAlarm diskAlarm();

    /** Returns the encryption for all data that the component writes to the disk. It is the same on all nodes, and never changes. */
    Encryption encryption();

    /** Returns what starts all child processes. */
    Sandboxes sandboxes();

    PendingRestore restore();

    ComponentServices services();

    /** Stops the node, because its replicated state can no longer be maintained. */
    void fail(String what, Throwable failure);

    /** Returns whether the methods below can be used. That is always so, except for a component that {@link Component#startsBeforeStore starts before the store}. */
    boolean isStoreOpen();

    Cluster cluster();

    /** Returns the replication group of the default space. */
    GroupControl group();

    /** Returns the component's own keys. */
    SystemState state();

    /** Returns the administration API, to which a component adds its endpoints when it starts. */
    Api api();

    AuditTrail audit();

    NodeReport report();

    /** Returns the guard for whatever a component starts from stored state. */
    Quarantine quarantine();

    /** Returns the way to the instances of applications. Until its component has started, a connection waits. */
    default PrivateNetwork privateNetwork() {
        return (address, protocol) ->
                services().await(PrivateNetwork.class).thenCompose(network -> network.open(address, protocol));
    }

    default Residencies residencies() {
        return cluster().residencies();
    }

    default Store store() {
        return group().store();
    }

    default AccessControl access() {
        return new AccessControl(group(), environment().clock());
    }
}
