package meridian.cache.cluster;

import io.netty.channel.EventLoop;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.ByteReader;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;
import meridian.net.Transport;

/** Keeps this node's copy of a shard as its owner says. What does not follow on what it has, it refuses. */
final class ReplicationReceiver {
    private final Cache cache;
    private long newest;
    private long term;

    /** Of the last message. Each copy has its own count. */
    private long number;

    /** How many of the owner's changes are here, by which copies are compared. */
    private long position;

    private boolean whole;

    ReplicationReceiver(Cache cache) {
        this.cache = cache;
    }

    /** @param followers of all shards, in order */
    static void serve(Transport links, EventLoop loop, List<ReplicationReceiver> followers) {
        links.serve(ReplicationSender.SERVICE, (_, message) -> {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            loop.execute(() -> {
                ByteReader in = new ByteReader(message);
                int shard = in.number();
                answer.complete(new byte[] {
                    shard < followers.size() ? followers.get(shard).take(in) : ReplicationSender.LOST
                });
            });
            return answer;
        });
    }

    /** There is a newer owner: what an earlier one sent may still come, even to the newer one. */
    void expect(long ownersTerm) {
        newest = Math.max(newest, ownersTerm);
    }

    ShardMap.Holding holding() {
        return new ShardMap.Holding(whole, term, position, false);
    }

    /** This node was the owner until now, so it has everything. */
    void inherit(long ownTerm, long ownPosition) {
        term = ownTerm;
        position = ownPosition;
        whole = true;
    }

    /** What is here is not worth keeping. */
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
        long theirs = in.varint();
        boolean begins = in.u8() == ReplicationSender.BEGIN;
        long next = in.varint();
        if (theirs < Math.max(term, newest) || (!begins && (theirs != term || next != number + 1))) {
            return ReplicationSender.LOST;
        }
        if (begins) {
            cache.allDatabases().forEach(Database::clear);
            whole = false;
        }
        cache.tick();
        term = theirs;
        number = next;
        // Unless the owner says more, as older ones do not.
        position = next;
        while (in.hasMore()) {
            switch (in.u8()) {
                case ReplicationSender.VALUE -> {
                    Database database = cache.database(in.number());
                    byte[] key = in.byteArray();
                    long end = in.varint();
                    database.unpack(key, in.byteArray(), end);
                }
                case ReplicationSender.GONE -> cache.database(in.number()).keys().remove(in.byteArray());
                case ReplicationSender.WHOLE -> whole = true;
                default -> {
                    Database database = cache.database(in.number());
                    long now = in.varint();
                    byte[][] args = new byte[in.count()][];
                    for (int i = 0; i < args.length; i++) {
                        args[i] = in.byteArray();
                    }
                    if (Arrays.equals(args[0], ReplicationSender.POSITION)) {
                        position = now;
                    } else {
                        cache.repeat(database, now, args);
                    }
                }
            }
        }
        return ReplicationSender.TAKEN;
    }
}
