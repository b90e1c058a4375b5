package meridian.edge.purge;

import java.util.List;

/**
 * The outcome of a purge.
 *
 * @param complete whether every cache has applied it
 * @param objects the responses that it matched, summed over all caches
 * @param nodes empty for a standalone gateway
 */
public record PurgeResult(boolean complete, long objects, List<Node> nodes) {
    /** @param applied false if it did not respond: it applies the purge later, or stops serving stored responses */
    public record Node(String node, String region, boolean applied, long objects) {}
}
