package meridian.testkit;

import java.nio.file.Path;
import meridian.base.NodeId;
import meridian.raft.StateMachine;

/** The machines of simulated nodes: how a group starts and kills its replicas. */
public interface Host {
    /** Opens the node's state machine, as at process start. */
    StateMachine open(NodeId node);

    /** Kills the node's process. What its state machine has not made durable may be gone. */
    void crash(NodeId node, StateMachine machine);

    /** Deletes the node's data. */
    void wipe(NodeId node);

    /** Returns a new path with an existing parent, for the files of a snapshot that is sent to the node. */
    Path incoming(NodeId node);
}
