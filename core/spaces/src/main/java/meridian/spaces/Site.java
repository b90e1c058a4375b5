package meridian.spaces;

import meridian.base.NodeId;

/**
 * Where a node stands.
 *
 * @param zone {@code local} if nobody has said: then it fails by itself
 */
record Site(NodeId node, String region, String zone) {
    String failureDomain() {
        return zone.equals("local") ? "node " + node : zone;
    }
}
