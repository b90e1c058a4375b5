package meridian.node;

import meridian.base.Address;
import meridian.base.NodeId;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * A node that a new cluster starts with.
 *
 * @param peer where other nodes reach it
 * @param client the URL clients reach it at
 * @param metrics the URL of its metrics
 */
public record ConfiguredMember(NodeId id, Address peer, String client, String metrics) {
    static ConfiguredMember read(Fields fields) {
        return new ConfiguredMember(
                fields.required("id", ConfigSections.NODE_ID, "Its `node.id`."),
                fields.required("peer", Kinds.ADDRESS, "Where the other nodes reach it."),
                fields.required("client", Kinds.TEXT, "The URL at which clients reach it."),
                fields.required("metrics", Kinds.TEXT, "The URL of its metrics."));
    }
}
