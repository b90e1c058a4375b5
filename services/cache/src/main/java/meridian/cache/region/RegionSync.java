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
 * Exchanges deltas with the owners of the same shard in other regions. What is heard from one is passed on to the others, so it is
 * enough that regions are connected somehow. Used by the cache's thread.
 */
public final class RegionSync {
    /** A message begins with the number of its shard. */
    public static final Service SERVICE = Service.named("cache-region", Service.Lane.BULK);

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int PIECE = 1 << 20;
    private static final long HEARTBEAT_MILLIS = 1000;

    /** So long all regions must have been in touch before a tombstone goes: longer than any message is under way. */
    private static final long GRACE_MILLIS = 10_000;

    /** In an answer, in place of the receiver's {@link RegionReplica#writer}. */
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
    private volatile Figures figures = new Figures(0, 0);

    /**
     * @param backlog keys that the region which is furthest behind has not confirmed
     * @param forgotten tombstones that went before all regions knew of them
     */
    public record Figures(long backlog, long forgotten) {}

    /** @param region of this node */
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
     * @param owners of the shard in the other regions
     */
    public void poll(Map<String, NodeId> owners) {
        RegionReplica own = replica;
        if (own == null) {
            own = new RegionReplica(cache, states, regions, region, this::spread);
            replica = own;
            cache.listen(own);
        }
        peers.keySet().retainAll(owners.keySet());
        owners.forEach((name, owner) ->
                peers.computeIfAbsent(name, _ -> new Peer(owner)).poll(owner));
        int early = own.sweep(
                cache.now() - GRACE_MILLIS, key -> peers.values().stream().allMatch(peer -> peer.knows(key)));
        figures = new Figures(
                peers.values().stream()
                        .mapToLong(peer -> peer.backlog.size())
                        .max()
                        .orElse(0),
                figures.forgotten + early);
    }

    /** This node owns the shard no more. */
    public void stop() {
        replica = null;
        cache.listen(ChangeListener.NONE);
        peers.clear();
        arriving.clear();
        figures = new Figures(0, figures.forgotten);
    }

    /** For any thread. */
    public Figures figures() {
        return figures;
    }

    private void spread(Delta delta, String from) {
        peers.forEach((name, peer) -> {
            if (!name.equals(from)) {
                peer.backlog.add(delta);
                peer.wake();
            }
        });
    }

    /** Takes a piece of a batch. */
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

    /** The answer of a node that does not serve the shard. */
    public static byte[] refusal() {
        return new ByteWriter(Long.BYTES).u64(REFUSED).toArray();
    }

    /** Another region. One batch is under way to it at a time, and sent again until it is confirmed. */
    private final class Peer {
        private final Backlog backlog = new Backlog(states, cache.topology().shards());
        private NodeId owner;
        private byte[] batch = {};
        private boolean busy;
        private long receiver = REFUSED;
        private long sent;
        private long troubled = cache.now();

        Peer(NodeId owner) {
            this.owner = owner;
        }

        void poll(NodeId next) {
            owner = next;
            if (!busy && (batch.length > 0 || Math.abs(cache.now() - sent) >= HEARTBEAT_MILLIS)) {
                send(0);
            }
        }

        /** After the commands that run now. */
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
            links.call(owner, SERVICE, message, TIMEOUT)
                    .exceptionally(_ -> refusal())
                    .thenAcceptAsync(answer -> answered(new ByteReader(answer).u64(), end), loop);
        }

        private void answered(long by, int end) {
            if (by == REFUSED) {
                busy = false;
                troubled = cache.now();
                return;
            }
            if (receiver != by && receiver != REFUSED) {
                // A new owner may lack what the one before has confirmed.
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
