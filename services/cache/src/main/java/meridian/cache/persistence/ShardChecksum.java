package meridian.cache.persistence;

import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.cache.data.ByteHash;
import meridian.cache.data.ByteList;
import meridian.cache.data.ByteSet;
import meridian.cache.data.Keyspace;
import meridian.cache.data.KeyspaceSnapshot;
import meridian.cache.data.SortedSet;
import meridian.cache.data.Stream;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;
import meridian.store.state.StateChecksum;

/**
 * An incremental checksum of a shard, as of its creation. It is a sum, since each process has its own order of keys and members. It leaves
 * out what correct copies may differ in: keys and fields that expire soon, and the consumer groups of streams, which record reads.
 */
final class ShardChecksum {
    /** Visiting a key or a member takes about as long as hashing this many bytes. */
    private static final int ITEM_BYTES = 128;

    /** A collection is hashed in one step, during which the shard serves no client. Larger ones are left out. */
    private static final int MEMBERS_MAX = 20_000;

    /** Limits the memory of a scan beside very many commands. */
    private static final int ACCESSED_KEYS_MAX = 200_000;

    private final Request request;
    private final Deque<KeyspaceSnapshot> scans = new ArrayDeque<>();
    private final CompletableFuture<StateChecksum> result = new CompletableFuture<>();
    private final MessageDigest digest = Hashes.sha256();
    private long sum;
    private long bytes;
    private long bytesAllowed;

    /** @param horizonMillis what expires before this time is left out */
    record Request(long id, long horizonMillis, long bytesPerSecond) {
        Bytes encode() {
            return new ByteWriter(0)
                    .u64(id)
                    .varint(horizonMillis)
                    .varint(bytesPerSecond)
                    .toBytes();
        }

        static Request decode(byte[] bytes) {
            ByteReader in = new ByteReader(bytes);
            return new Request(in.u64(), in.varint(), in.varint());
        }
    }

    ShardChecksum(Cache cache, Request request) {
        this.request = request;
        for (Database database : cache.databases()) {
            Keyspace keys = database.keys();
            if (database.number() < Cache.DATABASES && keys.size() > 0) {
                scans.add(new KeyspaceSnapshot(keys, address -> visit(database.number(), keys, address)));
            }
        }
    }

    /** For any thread. */
    Optional<Future<StateChecksum>> resultOf(long id) {
        return id == request.id ? Optional.of(result) : Optional.empty();
    }

    /** Called {@link PersistentShard#POLLS_PER_SECOND} times a second. */
    void poll() {
        if (scans.stream().mapToInt(KeyspaceSnapshot::accessedKeys).sum() > ACCESSED_KEYS_MAX) {
            cancel();
        }
        bytesAllowed += Math.ceilDiv(request.bytesPerSecond, PersistentShard.POLLS_PER_SECOND);
        while (!scans.isEmpty() && bytes < bytesAllowed) {
            if (!scans.getFirst().advance()) {
                scans.removeFirst().close();
            }
        }
        if (scans.isEmpty() && !result.isDone()) {
            result.complete(new StateChecksum(HexFormat.of().toHexDigits(sum), ITEM_BYTES + bytes));
        }
    }

    private boolean lasts(long expiry) {
        return expiry == Keyspace.NEVER || expiry > request.horizonMillis;
    }

    private void visit(int database, Keyspace keys, long address) {
        long key = hash(new ByteWriter(ITEM_BYTES)
                .varint(database)
                .bytes(keys.key(address))
                .varint(keys.end(address)));
        Supplier<ByteWriter> item = () -> new ByteWriter(ITEM_BYTES).u64(key);
        var collection = keys.collection(address);
        if (!lasts(keys.end(address)) || (collection != null && collection.size() > MEMBERS_MAX)) {
            return;
        }
        switch (collection) {
            case null -> add(item.get().raw(keys.text(address).copy()));
            case ByteList list ->
                IntStream.range(0, list.size())
                        .forEach(i -> add(item.get().varint(i).bytes(list.get(i))));
            case ByteSet set -> set.forEach(member -> add(item.get().bytes(member)));
            case SortedSet set ->
                set.forEach((member, score) -> add(item.get().bytes(member).u64(Double.doubleToLongBits(score))));
            case ByteHash fields ->
                fields.forEach((field, value) -> {
                    if (lasts(fields.end(field))) {
                        add(item.get().bytes(field).bytes(value).varint(fields.end(field)));
                    }
                });
            case Stream stream ->
                stream.entries().forEach((id, fields) -> {
                    ByteWriter entry = item.get().u64(id.millis()).u64(id.number());
                    add(entry.list(fields, entry::bytes));
                });
        }
    }

    private void add(ByteWriter item) {
        sum += hash(item);
    }

    private long hash(ByteWriter content) {
        bytes += ITEM_BYTES + content.length();
        return new ByteReader(digest.digest(content.toArray())).u64();
    }

    void cancel() {
        result.cancel(false);
        scans.forEach(KeyspaceSnapshot::close);
        scans.clear();
    }
}
