package meridian.cache.engine;

import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.cache.engine.Client.Tracking;
import org.jspecify.annotations.Nullable;

/** Client-side caching: sends invalidations for keys that clients have read. */
final class ClientTracking {
    /**
     * The tracking table may use a quarter as much memory as the keys, up to this. Then the oldest entries are
     * invalidated.
     */
    private static final long BYTES_MAX = 64 << 20;

    private static final int READER_BYTES = 64;
    private static final int BATCH_BYTES_MAX = 1 << 20;

    private static final String CHANNEL = "__redis__:invalidate";

    /** By client id, so that disconnected clients are not retained. */
    private final SequencedMap<BlockedClients.Watched, Set<Long>> readers = new LinkedHashMap<>();

    private final Set<Client> broadcast = new HashSet<>();
    /** The changed keys that each broadcast client is about to get, by prefix. */
    private final Map<Client, Map<Bytes, Set<Bytes>>> batches = new LinkedHashMap<>();

    private final Cache cache;
    private final Outbox outbox;
    private final Command get;
    private long bytes;
    private long batchBytes;

    ClientTracking(Cache cache, Outbox outbox, CommandTable commands) {
        this.get = commands.find("get").orElseThrow();
        this.cache = cache;
        this.outbox = outbox;
    }

    void start(Client client, Tracking tracking) {
        client.setTracking(tracking);
        if (tracking.broadcast()) {
            broadcast.add(client);
        }
    }

    void stop(Client client) {
        client.setTracking(null);
        broadcast.remove(client);
        batches.remove(client);
        // Its stale entries are skipped later.
    }

    /** Tracks a key that a client has read. All databases count as one, as in Redis. */
    void read(Client client, byte[] key) {
        Tracking tracking = client.tracking();
        if (tracking != null && !tracking.broadcast() && tracking.covers(client.keeps())) {
            Set<Long> ids = readers.computeIfAbsent(new BlockedClients.Watched(0, key), _ -> new HashSet<>());
            bytes += ids.isEmpty() ? Client.entryBytes(key) : 0;
            bytes += ids.add(client.id()) ? READER_BYTES : 0;
            while (bytes > Math.min(BYTES_MAX, cache.settings().memory() / 4)) {
                invalidate(readers.firstEntry().getKey().key(), null);
            }
        }
    }

    private void invalidate(byte[] key, @Nullable Client by) {
        Set<Long> ids = readers.remove(new BlockedClients.Watched(0, key));
        if (ids != null) {
            bytes -= Client.entryBytes(key) + (long) ids.size() * READER_BYTES;
            connected(ids).forEach(client -> report(client, key, by));
        }
    }

    private Stream<Client> connected(Set<Long> ids) {
        return ids.stream().flatMap(id -> Stream.ofNullable(cache.client(id)));
    }

    /** @param by the writer, which is not notified if it has opted out */
    void changed(byte[] key, @Nullable Client by) {
        if (!readers.isEmpty()) {
            invalidate(key, by);
        }
        for (Client client : List.copyOf(broadcast)) {
            Tracking tracking = client.tracking();
            if (tracking != null && !(tracking.noLoop() && client == by)) {
                (tracking.prefixes().isEmpty() ? Stream.of(new byte[0]) : tracking.prefixes().stream())
                        .filter(prefix -> isPrefix(prefix, key))
                        .findFirst()
                        .filter(_ -> cache.rules().allows(client, get, Args.of("get", key)))
                        .ifPresent(prefix -> addToBatch(client, prefix, key));
            }
        }
        if (batchBytes > BATCH_BYTES_MAX) {
            sendBatches();
        }
    }

    private void addToBatch(Client client, byte[] prefix, byte[] key) {
        batches.computeIfAbsent(client, _ -> new TreeMap<>())
                .computeIfAbsent(Bytes.wrap(prefix), _ -> new TreeSet<>())
                .add(Bytes.wrap(key));
        batchBytes += Client.entryBytes(key);
    }

    /** Sends each broadcast client one message for each of its prefixes that has changed keys. */
    void sendBatches() {
        batchBytes = 0;
        if (batches.isEmpty()) {
            return;
        }
        // A client that exceeds its limit is removed from the map.
        Map<Client, Map<Bytes, Set<Bytes>>> due = new LinkedHashMap<>(batches);
        batches.clear();
        due.forEach((client, byPrefix) -> byPrefix.values()
                .forEach(keys -> push(client, keys.stream().map(Bytes::array).toList())));
    }

    private static boolean isPrefix(byte[] prefix, byte[] key) {
        return key.length >= prefix.length && Arrays.equals(prefix, 0, prefix.length, key, 0, prefix.length);
    }

    void report(Client client, byte[] key, @Nullable Client by) {
        Tracking tracking = client.tracking();
        // A client that has switched to broadcasts may still be a reader in the table.
        if (tracking != null && !tracking.broadcast() && !(tracking.noLoop() && client == by)) {
            push(client, List.of(key));
        }
    }

    /** Invalidates all keys. */
    void cleared() {
        Set<Client> all = new HashSet<>(broadcast);
        readers.values().forEach(ids -> connected(ids).forEach(all::add));
        readers.clear();
        bytes = 0;
        all.forEach(client -> push(client, List.of()));
    }

    /** @param keys none stands for all */
    private void push(Client client, List<byte[]> keys) {
        Tracking tracking = client.tracking();
        if (tracking == null) {
            return;
        }
        Client to = tracking.redirect() == 0 ? client : cache.client(tracking.redirect());
        if (to == null && client.isResp3()) {
            outbox.push(client, 0, reply -> {
                reply.push(2);
                reply.bulk("tracking-redir-broken");
                reply.number(tracking.redirect());
            });
        }
        // A RESP2 client that has not subscribed would take the message for the reply to its next command.
        if (to != null && to.user().equals(client.user()) && (to.isResp3() || (to != client && to.isSubscribed()))) {
            outbox.push(to, keys.stream().mapToLong(key -> key.length).sum(), reply -> write(reply, keys));
        }
    }

    private static void write(Reply reply, List<byte[]> keys) {
        if (reply.isResp3()) {
            reply.push(2);
            reply.bulk("invalidate");
        } else {
            reply.push(3);
            reply.bulk("message");
            reply.bulk(CHANNEL);
        }
        if (keys.isEmpty()) {
            reply.nothing();
        } else {
            reply.bulks(keys);
        }
    }
}
