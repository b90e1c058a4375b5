package meridian.net;

import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.net.Message.Kind;

/**
 * The handshake message that identifies a node.
 *
 * @param to the intended peer; its address may now belong to another node
 * @param incarnation a random number for each start of the node
 * @param latestDial the number of the node's latest attempt to connect to this peer. It increases while a node runs, so
 *     that an abandoned connection can be distinguished from its replacement
 * @param clusterId see {@link Transport#setClusterId}
 */
record Hello(String cluster, NodeId node, NodeId to, long incarnation, long latestDial, long clusterId) {
    static final int VERSION = 1;

    /** The refusal of a node whose clone or original is connected. The refused node recognizes it by this text. */
    static final String DUPLICATE = "two processes are running with the same node id";

    /** The refusal of a node whose cluster has continued without it. It is recognized in the same way. */
    static final String FENCED = "the cluster has continued without this node";

    /** "Meridian" in ASCII. Magic and version stay first in every version. */
    private static final long MAGIC = 0x4d65726964_69616eL;

    Message encode() {
        byte[] payload = new ByteWriter(FrameDecoder.HANDSHAKE_BYTES_MAX)
                .u64(MAGIC)
                .varint(VERSION)
                .text(cluster)
                .text(node.name())
                .text(to.name())
                .u64(incarnation)
                .u64(latestDial)
                .u64(clusterId)
                .toArray();
        return Message.handshake(Kind.HELLO, payload);
    }

    static Hello decode(byte[] payload) {
        try {
            ByteReader reader = new ByteReader(payload);
            if (reader.u64() != MAGIC) {
                throw new ProtocolViolation("its handshake is not that of a Meridian node");
            }
            long version = reader.varint();
            if (version != VERSION) {
                throw new ProtocolViolation("one end speaks version " + version + " of the protocol, the other version "
                        + VERSION + ": upgrade the older one");
            }
            return new Hello(
                    reader.text(),
                    new NodeId(reader.text()),
                    new NodeId(reader.text()),
                    reader.u64(),
                    reader.u64(),
                    reader.hasMore() ? reader.u64() : Transport.NO_CLUSTER_ID);
        } catch (ByteReader.Malformed | IllegalArgumentException e) {
            throw new ProtocolViolation("its hello is malformed: " + e.getMessage());
        }
    }

    /** Why the given node must reject the sender of this hello. */
    Optional<String> rejectionOf(NodeId self, String itsCluster, long itsClusterId) {
        if (!cluster.equals(itsCluster)) {
            return Optional.of("node " + node + " belongs to the cluster '" + cluster + "', node " + self + " to '"
                    + itsCluster + "'");
        }
        if (node.equals(self)) {
            return Optional.of("both nodes have the id " + self + ": every node needs a unique id");
        }
        if (!to.equals(self)) {
            return Optional.of("node " + node + " looks for " + to + " at the address of " + self);
        }
        if (ClusterIds.precedes(clusterId, itsClusterId)) {
            return Optional.of(FENCED);
        }
        if (clusterId != itsClusterId
                && clusterId != Transport.NO_CLUSTER_ID
                && itsClusterId != Transport.NO_CLUSTER_ID) {
            return Optional.of("the data of node " + node + " and of node " + self + " belong to two clusters named '"
                    + cluster + "': stop the wrong one, delete its data, and list the others in its cluster.members");
        }
        return Optional.empty();
    }

    /** Whether the same node sent this hello after abandoning the other hello's connection. */
    boolean supersedes(Hello other) {
        return incarnation != other.incarnation || latestDial > other.latestDial;
    }
}
