package meridian.cache.cluster;

import java.util.List;
import meridian.base.ByteReader;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;
import meridian.cache.persistence.Batch;
import meridian.net.Transport;
import meridian.server.Tasks;

/** Applies the primary's replication stream to this node's replica of a shard. It refuses out-of-sequence messages. */
final class ReplicationReceiver {
    private final Cache cache;
    private long newest;
    private long term;

    /** Sequence number of the last message. Each replica has its own sequence, and number 1 begins a full sync. */
    private long number;

    /** The replication offset in changes, by which replicas are compared. */
    private long position;

    private boolean whole;

    ReplicationReceiver(Cache cache) {
        this.cache = cache;
    }

    /** Passes incoming messages to the receivers, of which there is one for each shard, in order. */
    static void serve(Transport links, CacheThreads threads, List<ReplicationReceiver> followers) {
        links.serve(ReplicationSender.SERVICE, (_, message) -> {
            ByteReader in = new ByteReader(message);
            int shard = in.number();
            return CacheThreads.logFailure(Tasks.supply(
                    () -> new byte[] {
                        shard < followers.size() ? followers.get(shard).take(in) : ReplicationSender.LOST
                    },
                    threads.of(shard)));
        });
    }

    /** Refuses earlier terms from now on. The messages of a former primary may still arrive, even at its successor. */
    void expect(long ownersTerm) {
        newest = Math.max(newest, ownersTerm);
    }

    ShardMap.Holding holding() {
        return new ShardMap.Holding(whole, term, position, false);
    }

    /** Marks this node's data as a complete replica, because it was the primary until now or has loaded a snapshot. */
    void inherit(long ownTerm, long ownPosition) {
        term = ownTerm;
        position = ownPosition;
        whole = true;
    }

    /** Discards the replica. */
    void forget() {
        if (term > 0) {
            cache.allDatabases().forEach(Database::clear);
            term = 0;
            number = 0;
            position = 0;
            whole = false;
        }
    }

    private byte take(ByteReader in) {
        long next = in.varint();
        boolean begins = next == 1;
        Batch batch = Batch.read(in);
        long remote = batch.position().epoch();
        if (remote < Math.max(term, newest) || (!begins && (remote != term || next != number + 1))) {
            return ReplicationSender.LOST;
        }
        if (begins) {
            cache.allDatabases().forEach(Database::clear);
            whole = false;
        }
        cache.tick();
        term = remote;
        number = next;
        batch.applyTo(cache);
        position = batch.position().index();
        whole = !batch.partial();
        return ReplicationSender.TAKEN;
    }
}
