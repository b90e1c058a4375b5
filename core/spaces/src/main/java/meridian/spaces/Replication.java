package meridian.spaces;

/**
 * How a Raft space is divided and replicated.
 *
 * @param copies of each group, all of which vote; 0 if every node has one
 * @param full whether the shards together exceed the quota
 */
record Replication(int copies, boolean sharded, boolean full) {
    static final Replication EVERYWHERE = new Replication(0, false, false);
}
