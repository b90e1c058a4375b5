package meridian.postgres.failover;

/** The request of a stopping primary not to be replaced for a while, because a failover could lose its logical replication slots. */
public record PlannedRestart(long epoch, long untilMillis) {
    /** A primary that has restarted is elected again in the next epoch, so the request also covers that election. */
    public boolean appliesTo(Topology topology, long nowMillis) {
        return nowMillis < untilMillis && topology.epoch() == (topology.elected() ? epoch : epoch + 1);
    }
}
