package meridian.cache.persistence;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.cache.command.Dump;
import meridian.cache.data.Keyspace;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.net.Service;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** Reads and writes entries on a shard's primary, from any node. They are sent in parts, since a value may exceed a message. */
final class ShardTransfer {
    private static final Rpc.Codec<byte[]> RAW = new Rpc.Codec<>(bytes -> bytes, bytes -> bytes);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PART_BYTES = 1 << 20;
    private static final byte[] EMPTY = {};

    private final IntFunction<EventLoop> loops;
    private final List<PersistentShard> shards;
    private final IntFunction<Optional<NodeId>> primaries;
    private final NodeContext node;
    private final Rpc<byte[], byte[]> rpc;
    private final Map<Long, Transfer> transfers = new ConcurrentHashMap<>();

    /** The names are sent. */
    private enum Step {
        OPEN,
        HAS_KEYS,
        READ,
        WRITE,
        COMMIT
    }

    ShardTransfer(
            NodeContext node,
            String suffix,
            IntFunction<EventLoop> loops,
            List<PersistentShard> shards,
            IntFunction<Optional<NodeId>> primaries) {
        this.node = node;
        this.loops = loops;
        this.shards = shards;
        this.primaries = primaries;
        this.rpc = node.cluster()
                .rpc(
                        new Rpc.Spec<>(Service.named("cache-transfer" + suffix, Service.Lane.BULK), RAW, RAW),
                        request -> Tasks.supply(
                                        () -> handle(new ByteReader(request)),
                                        loops.apply(new ByteReader(request).number()))
                                .thenCompose(response -> response)
                                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                .join());
    }

    boolean hasKeys(int shard) throws InterruptedException, ExecutionException {
        return open(shard).call(Step.HAS_KEYS, EMPTY).bool();
    }

    void read(int shard, Consumer<Entry> to) throws InterruptedException, ExecutionException {
        Remote remote = open(shard);
        Batch batch;
        do {
            ByteWriter parts = new ByteWriter(0);
            ByteReader response;
            do {
                response = remote.call(Step.READ, EMPTY);
                parts.raw(response.byteArray());
            } while (response.bool());
            batch = Batch.decode(parts.toArray());
            Entry.readAll(batch.entries().array()).forEach(to);
        } while (batch.partial());
    }

    /** Replaces existing keys, and returns when that is committed. */
    void write(int shard, byte[] entries) throws InterruptedException, ExecutionException {
        Remote remote = open(shard);
        for (int at = 0; at < entries.length; at += PART_BYTES) {
            remote.call(Step.WRITE, Arrays.copyOfRange(entries, at, Math.min(entries.length, at + PART_BYTES)));
        }
        remote.call(Step.COMMIT, EMPTY);
    }

    private Remote open(int shard) {
        Remote remote = new Remote(shard);
        Refusal.unless(Poll.until(TIMEOUT, remote::tryOpen), UNAVAILABLE, "Cache shard " + shard + " has no primary.");
        return remote;
    }

    /** The caller's side of a transfer. */
    private final class Remote {
        private final int shard;
        private final long id = node.environment().randomness().nextLong();
        private NodeId primary = node.links().self();

        Remote(int shard) {
            this.shard = shard;
        }

        boolean tryOpen() {
            primary = primaries.apply(shard).orElse(primary);
            return send(Step.OPEN, EMPTY)
                    .handle((_, failure) -> failure == null)
                    .join();
        }

        ByteReader call(Step step, byte[] body) throws InterruptedException, ExecutionException {
            return new ByteReader(send(step, body).get());
        }

        private CompletableFuture<byte[]> send(Step step, byte[] body) {
            return rpc.call(
                    primary,
                    new ByteWriter(0)
                            .varint(shard)
                            .u64(id)
                            .text(step.name())
                            .bytes(body)
                            .toArray(),
                    TIMEOUT);
        }
    }

    private CompletableFuture<byte[]> handle(ByteReader in) {
        PersistentShard shard = shards.get(in.number());
        long id = in.u64();
        Step step = Step.valueOf(in.text());
        Refusal.unless(
                shard.isServing() && (step == Step.OPEN || transfers.containsKey(id)),
                UNAVAILABLE,
                "The primary of a cache shard has changed.");
        Transfer transfer = transfers.computeIfAbsent(id, _ -> new Transfer(id, shard.cache()));
        transfer.renew();
        ByteWriter out = new ByteWriter(0);
        switch (step) {
            case OPEN -> {}
            case HAS_KEYS ->
                out.bool(shard.cache().databases().stream()
                        .anyMatch(each -> each.keys().size() > 0));
            case READ -> transfer.read(out);
            case WRITE -> transfer.received.raw(in.byteArray());
            case COMMIT -> {
                transfer.restore();
                CompletableFuture<byte[]> committed = new CompletableFuture<>();
                shard.afterCommit(() -> committed.complete(EMPTY));
                return committed;
            }
        }
        return CompletableFuture.completedFuture(out.toArray());
    }

    /** The primary's side of a transfer. It expires unless the caller continues. */
    private final class Transfer {
        private final long id;
        private final Cache cache;
        private final ByteWriter received = new ByteWriter(0);
        private ByteBuffer unsent = ByteBuffer.allocate(0);
        private Future<?> expiry = new CompletableFuture<>();
        private @Nullable Snapshot snapshot;

        Transfer(long id, Cache cache) {
            this.id = id;
            this.cache = cache;
        }

        void renew() {
            expiry.cancel(false);
            expiry = loops.apply(cache.topology().shard()).schedule(this::close, TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        void read(ByteWriter out) {
            if (snapshot == null) {
                snapshot = new Snapshot(cache);
            }
            if (!unsent.hasRemaining()) {
                unsent = ByteBuffer.wrap(snapshot.next(Position.NONE).encode());
            }
            byte[] part = new byte[Math.min(PART_BYTES, unsent.remaining())];
            unsent.get(part);
            out.bytes(part).bool(unsent.hasRemaining());
        }

        void restore() {
            close();
            cache.tick();
            for (Entry entry : Entry.readAll(received.toArray())) {
                if (entry.expiry() == Keyspace.NEVER || entry.expiry() > cache.now()) {
                    Database database = cache.database(entry.database());
                    byte[] key = entry.key().array();
                    Refusal.unless(
                            database.peek(key) != Keyspace.NONE || cache.freeCapacity(),
                            REFUSED,
                            "The keys of the backup do not fit: raise cache.memory.");
                    cache.apply(
                            database,
                            "restore",
                            key,
                            entry.expiry(),
                            Dump.of(entry.value().array()),
                            "replace",
                            "absttl");
                    Refusal.unless(database.peek(key) != Keyspace.NONE, REFUSED, "A value in the backup is invalid.");
                }
            }
        }

        private void close() {
            expiry.cancel(false);
            transfers.remove(id);
            if (snapshot != null) {
                snapshot.close();
            }
        }
    }
}
