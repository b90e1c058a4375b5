package meridian.files.chunk;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceType;
import meridian.cluster.Rpc;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.server.streaming.Buffers;

/**
 * Replicated blob store. Writes to three nodes and waits for two; reads from the nearest replica. Its methods block.
 */
public final class Blobs {
    private static final Service WRITE = Service.named("chunk-write", Service.Lane.BULK);
    private static final Service READ = Service.named("chunk-read", Service.Lane.BULK);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    /** Limits on chunks awaiting their second replica: per upload, and in total. */
    private static final int WINDOW = 8;

    private static final int UNACKNOWLEDGED_MAX = 32;

    /** Chunks in flight to one node. Uploads wait for a slow node; one that stalls for this long is left to repair. */
    private static final int BEHIND_MAX = 40;

    private static final Duration STALL = Duration.ofSeconds(2);

    private final Volumes local;
    private final Transport links;
    private final Supplier<List<ClusterMember>> members;
    private final Supplier<ResidencyTable> residencies;
    private final Semaphore unacknowledged = new Semaphore(UNACKNOWLEDGED_MAX, true);
    private final Map<NodeId, Semaphore> behind = new ConcurrentHashMap<>();

    private final Set<NodeId> lagging = ConcurrentHashMap.newKeySet();
    private final Set<NodeId> stalled = ConcurrentHashMap.newKeySet();
    private volatile Map<NodeId, Long> free = Map.of();

    public Blobs(
            Volumes local,
            Transport links,
            Supplier<ResidencyTable> residencies,
            Supplier<List<ClusterMember>> members) {
        this.residencies = residencies;
        this.local = local;
        this.links = links;
        this.members = members;
        links.serve(WRITE, (_, record) -> local.append(record).thenApply(_ -> new byte[0]));
        links.serve(READ, (_, request) -> {
            ByteReader in = new ByteReader(request);
            return local.read(ChunkId.read(in), in.number(), in.number()).thenApply(Buffers::toArray);
        });
    }

    public ChunkPlacement placement(String bucket, String home) {
        return planner()
                .within(residencies().of(ResourceType.BUCKET.id(bucket)))
                .placement(home, 1);
    }

    public ResidencyTable residencies() {
        return residencies.get();
    }

    public ReplicaPlanner planner() {
        return new ReplicaPlanner(members.get(), free);
    }

    public void setFreeBytes(Map<NodeId, Long> byNode) {
        free = Map.copyOf(byNode);
    }

    /** Returns whether the node confirms that it has every chunk. */
    public boolean isOn(NodeId node, Blob blob) {
        try {
            blob.chunks()
                    .forEach(chunk -> read(
                                    new ArrayList<>(List.of(node)), chunk, blob.length(chunk) - 1, blob.length(chunk))
                            .release());
            return true;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    private Map<NodeId, Duration> distances() {
        return members.get().stream()
                .filter(ClusterMember::isAlive)
                .collect(Collectors.toMap(
                        ClusterMember::node, member -> member.roundTrip().orElse(READ_TIMEOUT)));
    }

    /**
     * Returns when each chunk is durable on a majority of the blob's nodes.
     *
     * @param sizeMax reading stops at this size or at the end of the stream
     */
    public Blob write(BlobId id, BlobOwner owner, InputStream bytes, long sizeMax) throws IOException {
        List<NodeId> nodes =
                planner().within(residencies().of(owner.resource())).targets(id, owner.home());
        if (nodes.isEmpty()) {
            throw Volumes.failure("no node is left in the regions of its residency");
        }
        Deque<CompletableFuture<?>> window = new ArrayDeque<>();
        long size = 0;
        for (int index = 0; size < sizeMax && size == (long) index * ChunkId.CHUNK_BYTES; index++) {
            byte[] record = new byte[ChunkRecord.HEAD_BYTES + (int) Math.min(ChunkId.CHUNK_BYTES, sizeMax - size)];
            int end = ChunkRecord.HEAD_BYTES
                    + bytes.readNBytes(record, ChunkRecord.HEAD_BYTES, record.length - ChunkRecord.HEAD_BYTES);
            size += end - ChunkRecord.HEAD_BYTES;
            if (end > ChunkRecord.HEAD_BYTES) {
                window.add(replicate(
                        ChunkRecord.seal(
                                new ChunkId(id, index), end == record.length ? record : Arrays.copyOf(record, end)),
                        nodes));
            }
            if (window.size() >= WINDOW) {
                await(window.remove());
            }
        }
        window.forEach(Blobs::await);
        if (!members.get().stream().map(ClusterMember::node).toList().containsAll(nodes)) {
            throw Volumes.failure("a node has left the cluster during the upload");
        }
        return new Blob(id, size, nodes);
    }

    private CompletableFuture<?> replicate(byte[] record, List<NodeId> nodes) {
        unacknowledged.acquireUninterruptibly();
        return Rpc.majority(nodes.stream()
                        .map(node -> send(node, record).whenComplete((_, failure) -> {
                            if (failure != null) {
                                lagging.add(node);
                            }
                        }))
                        .toList())
                .orTimeout(WRITE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .whenComplete((_, _) -> unacknowledged.release());
    }

    private CompletableFuture<?> send(NodeId node, byte[] record) {

        Semaphore capacity = behind.computeIfAbsent(node, _ -> new Semaphore(BEHIND_MAX));
        try {
            if (capacity.tryAcquire(stalled.contains(node) ? 0 : STALL.toMillis(), TimeUnit.MILLISECONDS)) {
                CompletableFuture<?> sent = node.equals(links.self())
                        ? local.append(record)
                        : links.call(node, WRITE, record, WRITE_TIMEOUT);
                return sent.whenComplete((_, _) -> capacity.release()).thenRun(() -> stalled.remove(node));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        stalled.add(node);
        return CompletableFuture.failedFuture(Volumes.failure(node + " does not keep up"));
    }

    /** Returns the nodes that have missed a chunk from this one. The caller removes those that it has notified. */
    public Set<NodeId> lagging() {
        return lagging;
    }

    /** Reads a range lazily, chunk by chunk. The caller releases the buffers that it takes; none is read ahead. */
    public Iterator<ByteBuf> read(Blob blob, long from, long to) {
        List<NodeId> nodes = nearestFirst(blob);
        return new Iterator<>() {
            private int index = (int) (from / ChunkId.CHUNK_BYTES);

            @Override
            public boolean hasNext() {
                return (long) index * ChunkId.CHUNK_BYTES < to;
            }

            @Override
            public ByteBuf next() {
                long start = (long) index * ChunkId.CHUNK_BYTES;
                int end = (int) Math.min(ChunkId.CHUNK_BYTES, to - start);
                return read(nodes, new ChunkId(blob.id(), index++), (int) Math.max(0, from - start), end);
            }
        };
    }

    /** Fetches a replica for this node. Returns false if no node provides one. */
    public boolean restore(Blob blob, ChunkId chunk) {
        List<NodeId> nodes = nearestFirst(blob);
        // A failed folder may still be readable, and have the last replica.
        nodes.sort(Comparator.comparing(links.self()::equals));
        try {
            return await(
                    local.append(ChunkRecord.of(chunk, Buffers.toArray(read(nodes, chunk, 0, blob.length(chunk))))));
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    private List<NodeId> nearestFirst(Blob blob) {
        Map<NodeId, Duration> reached = distances();
        List<NodeId> nodes = new ArrayList<>(blob.nodes());
        nodes.sort(Comparator.comparing(node -> reached.getOrDefault(node, WRITE_TIMEOUT)));
        return nodes;
    }

    /** @param nodes a node that fails is moved to the end */
    private ByteBuf read(List<NodeId> nodes, ChunkId chunk, int from, int to) {
        for (int left = nodes.size(); left > 0; left--) {
            NodeId node = nodes.getFirst();
            try {
                return node.equals(links.self()) ? readLocal(chunk, from, to) : readRemote(node, chunk, from, to);
            } catch (UncheckedIOException _) {
                nodes.add(nodes.removeFirst());
            }
        }
        throw Volumes.failure("none of " + nodes + " has an intact replica");
    }

    private ByteBuf readLocal(ChunkId chunk, int from, int to) {
        CompletableFuture<ByteBuf> read = local.read(chunk, from, to);
        try {
            return await(read.copy().orTimeout(READ_TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } catch (UncheckedIOException e) {
            // A stalled disk may still deliver the buffer.
            var _ = read.thenAccept(ByteBuf::release);
            throw e;
        }
    }

    private ByteBuf readRemote(NodeId node, ChunkId chunk, int from, int to) {
        byte[] request = new ByteWriter(1 << 6)
                .raw(chunk.key().array())
                .varint(from)
                .varint(to)
                .toArray();
        return Unpooled.wrappedBuffer(await(links.call(node, READ, request, READ_TIMEOUT)));
    }

    private static <T> T await(CompletableFuture<T> requested) {
        try {
            return requested.get();
        } catch (ExecutionException e) {
            throw new UncheckedIOException("too few nodes stored the data: " + e.getCause(), new IOException(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException("the node is stopping", new IOException(e));
        }
    }
}
