package meridian.node;

import meridian.base.Address;
import meridian.base.NodeId;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * An initial member of a new cluster.
 *
 * @param peer its peer address
 * @param client its client URL
 * @param metrics its metrics URL
 */
public record ConfiguredMember(NodeId id, Address peer, String client, String metrics) {
    static ConfiguredMember read(Fields fields) {
        return new ConfiguredMember(
                fields.required("id", ConfigSections.NODE_ID, "Its `node.id`."),
                fields.required("peer", Kinds.ADDRESS, "Its peer address."),
                fields.required("client", Kinds.TEXT, "The URL at which clients reach it."),
                fields.required("metrics", Kinds.TEXT, "The URL of its metrics."));
    }
}
