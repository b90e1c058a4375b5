package meridian.cluster;

import meridian.base.NodeId;

/**
 * A node's region and zone.
 *
 * @param zone {@code local} if none is configured: then the node is its own failure domain
 */
public record Site(NodeId node, String region, String zone) {
    public static final String NO_ZONE = "local";

    /** For a node that has not announced its site yet. */
    public static Site unknown(NodeId node) {
        return new Site(node, "", NO_ZONE);
    }

    public String failureDomain() {
        return zone.equals(NO_ZONE) ? "node " + node : region + "/" + zone;
    }
}
