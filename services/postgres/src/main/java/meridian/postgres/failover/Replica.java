package meridian.postgres.failover;

/**
 * One data directory.
 *
 * @param id new for each copy, so that a node that lost its disk cannot answer for what it once acknowledged
 */
public record Replica(String node, String region, String id) {}
