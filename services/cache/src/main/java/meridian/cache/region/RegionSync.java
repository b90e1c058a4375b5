package meridian.cache.region;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.cache.engine.Cache;
import meridian.cache.engine.ChangeListener;
import meridian.net.Service;
import meridian.net.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges deltas with the same shard's primaries in other regions. Deltas are relayed, so any connected topology
 * converges. Used by the shard's thread.
 */
public final class RegionSync {
    /** A message begins with the number of its shard. */
    public static final Service SERVICE = Service.named("cache-region", Service.Lane.BULK);

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int PIECE = 1 << 20;
    private static final long HEARTBEAT_MILLIS = 1000;

    /**
     * How long all regions must have been connected before a tombstone is dropped: longer than any message is in
     * flight.
     */
    private static final long GRACE_MILLIS = 10_000;

    /** A receiver that refuses a batch responds with this value instead of its {@link RegionReplica#writer}. */
    private static final long REFUSED = 0;

    private final Cache cache;
    private final Regions regions;
    private final String region;
    private final Transport links;
    private final Executor loop;
    private final States states;
    private final Map<String, Peer> peers = new TreeMap<>();
    private final Map<NodeId, ByteWriter> arriving = new HashMap<>();
    private @Nullable RegionReplica replica;
    private volatile Stats metrics = new Stats(0, 0);

    /**
     * @param backlog keys that the most lagging region has not confirmed
     * @param forgotten tombstones dropped before all regions had them
     */
    public record Stats(long backlog, long forgotten) {}

    /** @param region the region of this node */
    public RegionSync(Cache cache, Regions regions, String region, Transport links, Executor loop) {
        this.cache = cache;
        this.regions = regions;
        this.region = region;
        this.links = links;
        this.loop = loop;
        this.states = new States(cache);
    }

    /**
     * Called several times a second while this node serves the shard.
     *
     * @param primaries the shard's primaries in the other regions
     */
    public void poll(Map<String, NodeId> primaries) {
        RegionReplica own = replica;
        if (own == null) {
            own = new RegionReplica(cache, states, regions, region, this::relay);
            replica = own;
            cache.listen(own);
        }
        peers.keySet().retainAll(primaries.keySet());
        primaries.forEach((name, primary) ->
                peers.computeIfAbsent(name, _ -> new Peer(primary)).poll(primary));
        int early = own.sweep(
                cache.now() - GRACE_MILLIS, key -> peers.values().stream().allMatch(peer -> peer.knows(key)));
        metrics = new Stats(
                peers.values().stream()
                        .mapToLong(peer -> peer.backlog.size())
                        .max()
                        .orElse(0),
                metrics.forgotten + early);
    }

    /** Called when this node is no longer the shard's primary. */
    public void stop() {
        replica = null;
        cache.listen(ChangeListener.NONE);
        peers.clear();
        arriving.clear();
        metrics = new Stats(0, metrics.forgotten);
    }

    /** Any thread may call this method. */
    public Stats metrics() {
        return metrics;
    }

    private void relay(Delta delta, String from) {
        peers.forEach((name, peer) -> {
            if (!name.equals(from)) {
                peer.backlog.add(delta);
                peer.wake();
            }
        });
    }

    /** Receives a chunk of a batch. */
    public byte[] receive(NodeId sender, ByteReader in) {
        String from = in.text();
        long offset = in.varint();
        boolean last = in.bool();
        ByteWriter before = arriving.remove(sender);
        ByteWriter batch = offset == 0 ? new ByteWriter(Long.BYTES) : before;
        RegionReplica own = replica;
        if (own == null || batch == null || batch.length() != offset) {
            return refusal();
        }
        batch.raw(in.byteArray());
        if (last) {
            cache.tick();
            for (ByteReader deltas = new ByteReader(batch.toArray()); deltas.hasMore(); ) {
                own.receive(Delta.read(deltas), from);
            }
            cache.serveWaiting();
            cache.flush();
        } else {
            arriving.put(sender, batch);
        }
        return new ByteWriter(Long.BYTES).u64(own.writer()).toArray();
    }

    /** Returns the response of a node that does not serve the shard. */
    public static byte[] refusal() {
        return new ByteWriter(Long.BYTES).u64(REFUSED).toArray();
    }

    /** Sends deltas to another region. One batch is in flight at a time, and resent until it is confirmed. */
    private final class Peer {
        private final Backlog backlog = new Backlog(states, cache.topology().shards());
        private NodeId primary;
        private byte[] batch = {};
        private boolean busy;
        private long receiver = REFUSED;
        private long sent;
        private long troubled = cache.now();

        Peer(NodeId primary) {
            this.primary = primary;
        }

        void poll(NodeId next) {
            primary = next;
            if (!busy && (batch.length > 0 || Math.abs(cache.now() - sent) >= HEARTBEAT_MILLIS)) {
                send(0);
            }
        }

        /** Schedules the next batch, which is sent after the commands that run now. */
        void wake() {
            if (!busy && batch.length == 0) {
                busy = true;
                loop.execute(this::goOn);
            }
        }

        private void goOn() {
            busy = false;
            if (peers.containsValue(this)) {
                batch = backlog.nextBatch(PIECE / 2);
                if (batch.length > 0) {
                    send(0);
                }
            }
        }

        private void send(int offset) {
            busy = true;
            sent = cache.now();
            int end = Math.min(batch.length, offset + PIECE);
            byte[] message = new ByteWriter(end - offset + Long.SIZE)
                    .varint(cache.topology().shard())
                    .text(region)
                    .varint(offset)
                    .bool(end == batch.length)
                    .bytes(Arrays.copyOfRange(batch, offset, end))
                    .toArray();
            links.call(primary, SERVICE, message, TIMEOUT)
                    .exceptionally(_ -> refusal())
                    .thenAcceptAsync(response -> responded(new ByteReader(response).u64(), end), loop);
        }

        private void responded(long by, int end) {
            if (by == REFUSED) {
                busy = false;
                troubled = cache.now();
                return;
            }
            if (receiver != by && receiver != REFUSED) {
                // A new primary may lack what the previous one confirmed.
                troubled = cache.now();
                backlog.addAll();
            }
            receiver = by;
            if (end < batch.length) {
                send(end);
            } else {
                goOn();
            }
        }

        boolean knows(Key key) {
            return cache.now() - troubled > GRACE_MILLIS && !backlog.has(key);
        }
    }
}
