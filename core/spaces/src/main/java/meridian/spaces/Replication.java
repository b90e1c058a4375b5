package meridian.spaces;

/**
 * How a Raft space is divided and replicated.
 *
 * @param copies of each group, all of which vote; 0 if every node has one
 * @param full whether the shards together exceed the quota
 * @param readLeases whether its leaders serve linearizable reads under a lease
 */
record Replication(int copies, boolean sharded, boolean full, boolean readLeases) {
    static final Replication EVERYWHERE = new Replication(0, false, false, false);

    Replication withReadLeases(boolean enabled) {
        return new Replication(copies, sharded, full, enabled);
    }
}
