package meridian.cache.persistence;

import static meridian.server.Refusal.Code.REFUSED;

import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.base.Randomness;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Persistence;
import meridian.cluster.JsonRow;
import meridian.component.BackupSource;
import meridian.component.DamagedCopies;
import meridian.component.DiskAlarm;
import meridian.component.NodeContext;
import meridian.component.PendingRestore;
import meridian.net.Service;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The persistent shards of a node, connected to its disk, links and store. */
public final class PersistentCache implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PersistentCache.class);
    private static final String SUFFIX = ".aof";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int LINGER_MILLIS = 2;
    private static final Duration REWRITE_TIMEOUT = Duration.ofMinutes(5);

    /** For all shards together. */
    private static final int BACKLOG_BYTES = 8 << 20;

    private final NodeContext node;
    private final Path folder;
    private final String suffix;
    private final IntFunction<EventLoop> loops;
    private final DiskAlarm diskAlarm;
    private final PendingRestore restore;
    private final Persistence.Mode mode;
    private final List<Host> hosts = new ArrayList<>();
    private final List<PersistentShard> shards = new ArrayList<>();
    private final ExecutorService writers = Executors.newCachedThreadPool(Tasks.threads("cache-aof"));

    /**
     * Loads the files.
     *
     * @param suffix of the names of its services and rows; empty for the shared cache
     */
    public PersistentCache(
            NodeContext node,
            String suffix,
            Path folder,
            IntFunction<EventLoop> loops,
            List<Cache> caches,
            Persistence.Mode mode,
            long rewriteMin) {
        this.node = node;
        this.folder = folder;
        this.suffix = suffix;
        this.loops = loops;
        this.mode = mode;
        this.diskAlarm = node.diskAlarm();
        this.restore = node.restore();
        Disk disk = node.environment().disk();
        disk.walk(folder).stream()
                .filter(file -> !file.toString().endsWith(SUFFIX)
                        && !file.toString().endsWith(SUFFIX + AppendOnlyFile.MARK_SUFFIX))
                .forEach(disk::delete);
        ShardCopy.Limits limits = new ShardCopy.Limits(rewriteMin, BACKLOG_BYTES / caches.size());
        for (Cache cache : caches) {
            String name = "shard-" + shards.size() + "-of-" + caches.size();
            Host host = new Host(name + suffix, loops.apply(shards.size()));
            PersistentShard shard =
                    new PersistentShard(mode, new ShardCopy(cache, file(name + SUFFIX), host, limits), host);
            shards.add(shard);
            hosts.add(host);
            node.links()
                    .serve(
                            host.service,
                            (from, message) -> Tasks.supply(() -> shard.receive(from.name(), message), host.loop)
                                    .thenCompose(response -> response));
        }
        if (suffix.isEmpty()) {
            node.services().offer(CacheVerifier.class, new CacheVerifier(node, this, loops));
        }
    }

    /** Refuses a configuration that would ignore existing data. */
    public static void requireMatchingFiles(Disk disk, Path folder, Persistence.Mode mode, int shards) {
        for (Path file : disk.list(folder)) {
            boolean off = mode == Persistence.Mode.NONE;
            if (file.toString().endsWith(SUFFIX) && (off || !file.toString().endsWith("-of-" + shards + SUFFIX))) {
                throw new Refusal(
                        REFUSED,
                        (off ? "cache.persistence is none" : "cache.shards is " + shards) + ", but there is " + file
                                + ": change the setting back, or delete that folder on all nodes to discard the cache's keys.");
            }
        }
    }

    private RecordFile file(String name) {
        return new RecordFile(node.environment().disk(), node.encryption(), folder.resolve(name));
    }

    public List<PersistentShard> shards() {
        return shards;
    }

    /** For any thread. */
    public Set<String> voters(int shard) {
        return hosts.get(shard).row.get().orElse(Quorum.NEW).voters();
    }

    /** Removes deleted keys from this node's files: it rewrites the copies that vote, and deletes the others. It blocks, and returns whether it has finished. */
    public boolean erase() {
        node.state().catchUp();
        return IntStream.range(0, shards.size()).allMatch(i -> {
            PersistentShard shard = shards.get(i);
            BooleanSupplier isIdle = () ->
                    Tasks.supply(() -> !shard.isRewriting(), loops.apply(i)).join();
            if (!Poll.until(REWRITE_TIMEOUT, isIdle)) {
                return false;
            }
            Tasks.run(voters(i).contains(node.links().self().name()) ? shard::rewrite : shard::discard, loops.apply(i))
                    .join();
            return Poll.until(REWRITE_TIMEOUT, isIdle);
        });
    }

    /** Returns whether this node has a copy of a shard. It blocks. */
    public boolean hasCopy() {
        return IntStream.range(0, shards.size())
                .anyMatch(i -> Tasks.supply(() -> !shards.get(i).position().equals(Position.NONE), loops.apply(i))
                        .join());
    }

    /** Whether a reply waits for a majority of the voters. */
    public boolean isSynchronous() {
        return mode == Persistence.Mode.ALWAYS;
    }

    /** @param primaries by shard; for any thread */
    public BackupSource backupSource(IntFunction<Optional<NodeId>> primaries) {
        ShardTransfer transfer = new ShardTransfer(node, suffix, loops, shards, primaries);
        Randomness randomness = node.environment().randomness();
        return new CacheBackup(
                CacheBackup.ITEM + suffix,
                transfer,
                shards.size(),
                () -> new EntrySorter(
                        file("backup-" + Long.toHexString(randomness.nextLong())),
                        randomness,
                        this::hasSpace,
                        EntrySorter.RUN_BYTES));
    }

    /** It may use half of the reserve, since a rewrite frees space. */
    private boolean hasSpace(long bytes) {
        return diskAlarm.reserve().half().available() > bytes;
    }

    /** Called after the shard's thread has stopped. */
    @Override
    public void close() {
        shards.forEach(PersistentShard::close);
        writers.shutdown();
        for (Host host : hosts) {
            // The cache may be closed for good. Otherwise its next start finds the damage again.
            if (host.copies.awaitsRepair(host.resource)) {
                host.copies.forget(host.resource);
            }
        }
    }

    private final class Host implements ShardHost {
        private final Service service;
        private final JsonRow<Quorum> row;
        private final EventLoop loop;
        private final String resource;
        private final DamagedCopies copies = node.services().use(DamagedCopies.class);

        Host(String shard, EventLoop loop) {
            this.loop = loop;
            resource = "cache " + shard;
            service = Service.named("cache-log-" + shard, Service.Lane.BULK);
            row = new JsonRow<>(node.state(), "quorum/" + shard, Quorum.class);
        }

        @Override
        public String self() {
            return node.links().self().name();
        }

        @Override
        public Randomness randomness() {
            return node.environment().randomness();
        }

        @Override
        public void execute(Runnable task) {
            try {
                loop.execute(task);
            } catch (RejectedExecutionException e) {
                LOG.trace("The shard's thread has stopped", e);
            }
        }

        @Override
        public void linger(Runnable task) {
            loop.schedule(task, LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }

        @Override
        public void runBlocking(Runnable task) {
            try {
                writers.execute(task);
            } catch (RejectedExecutionException e) {
                LOG.trace("The cache's files are closed", e);
            }
        }

        @Override
        public CompletableFuture<byte[]> call(String peer, byte[] message) {
            return node.links().call(new NodeId(peer), service, message, TIMEOUT);
        }

        @Override
        public CompletableFuture<Quorum> readQuorum() {
            return Tasks.supply(() -> {
                node.state().catchUp();
                return row.get().orElse(Quorum.NEW);
            });
        }

        @Override
        public CompletableFuture<Quorum> updateQuorum(UnaryOperator<Quorum> change) {
            return Tasks.supply(() -> node.state().transact(txn -> {
                Quorum next = change.apply(row.get(txn).orElse(Quorum.NEW));
                row.put(txn, next);
                return next;
            }));
        }

        @Override
        public boolean hasDiskSpace(long bytes) {
            return hasSpace(bytes);
        }

        @Override
        public Optional<String> diskRefusal() {
            return diskAlarm.wasRefusing() ? diskAlarm.refusal() : Optional.empty();
        }

        @Override
        public boolean isRestoring() {
            return restore.isPending(CacheBackup.KIND);
        }

        @Override
        public void damaged(String reason) {
            copies.found(resource, reason, DamagedCopies.WAITING);
        }

        @Override
        public void whole() {
            copies.repaired(resource);
        }

        @Override
        public void fail(String what, Throwable cause) {
            node.fail(what, cause);
        }
    }
}
