package meridian.cache.persistence;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.cache.engine.Command;
import meridian.cache.engine.Database;
import meridian.cache.engine.Persistence;
import meridian.cache.engine.ReplicationFeed;

/**
 * A shard's primary for one epoch. It collects commands into batches, and logs and replicates them. A batch is committed
 * once this node and a majority of the voters have fsynced it.
 */
final class Primary implements ReplicationFeed {
    /** Beyond these limits replies wait for the commit with {@code everysec} too. */
    private static final int UNCOMMITTED_BYTES_MAX = 16 << 20;

    private static final int UNCOMMITTED_POLLS_MAX = 2 * PersistentShard.POLLS_PER_SECOND;
    private static final int STALLED_POLLS = 5 * PersistentShard.POLLS_PER_SECOND;
    private static final int BATCH_BYTES = 256 << 10;

    private final ShardCopy copy;
    private final ShardHost host;
    private final long epoch;
    private final boolean always;
    private final LongConsumer onProgress;
    private final Voters voters;
    private final Map<String, ReplicaLink> links = new TreeMap<>();
    private final Set<String> deleted = new HashSet<>();
    private final Deque<Uncommitted> uncommitted = new ArrayDeque<>();
    private final Deque<Held> held = new ArrayDeque<>();
    private final Set<Runnable> watchers = new LinkedHashSet<>();
    private ByteWriter commands = new ByteWriter(0);
    private int writes;
    private long uncommittedBytes;
    private long bytesSinceFsync;
    private long fsyncRequested;
    private long fsynced;
    private long committed;
    private long polls;
    private boolean fsyncWanted;
    private boolean sealScheduled;
    private boolean lingering;
    private boolean serving;
    private boolean closed;

    /** The number of replicas that are in sync. Other threads read it too. */
    private volatile int inSync;

    private record Uncommitted(long index, int bytes, int writes, long poll) {}

    private record Held(long index, Runnable action) {}

    /** @param onProgress gets the epoch of each response */
    Primary(ShardCopy copy, ShardHost host, Quorum quorum, boolean always, LongConsumer onProgress) {
        Invariant.check(!copy.isPartial() && copy.corruption().isEmpty(), "a primary has a complete copy");
        Invariant.check(quorum.epoch() > copy.position().epoch(), "a primary begins a new epoch");
        this.copy = copy;
        this.host = host;
        this.epoch = quorum.epoch();
        this.always = always;
        this.onProgress = onProgress;
        this.voters = new Voters(host, quorum);
        appendBatch(true);
    }

    long epoch() {
        return epoch;
    }

    /** Returns whether a majority is in sync. */
    boolean isServing() {
        return serving;
    }

    boolean isWritable() {
        return serving && uncommittedPolls() < STALLED_POLLS;
    }

    boolean isVoter(String node) {
        return voters.contains(node);
    }

    private long uncommittedPolls() {
        return uncommitted.isEmpty() ? 0 : polls - uncommitted.getFirst().poll;
    }

    long uncommittedWrites() {
        return uncommitted.stream().mapToLong(Uncommitted::writes).sum();
    }

    void poll(Assignment assignment) {
        seal();
        boolean second = ++polls % PersistentShard.POLLS_PER_SECOND == 0;
        if (second) {
            requestFsync();
        }
        Set<String> replicas = new TreeSet<>(assignment.replicas());
        assignment.members().stream().filter(voters::contains).forEach(replicas::add);
        replicas.remove(host.self());
        links.forEach((node, link) -> {
            if (!replicas.contains(node)) {
                link.close();
            }
        });
        links.values().removeIf(link -> link.isClosed() && (second || !serving));
        replicas.forEach(node -> links.computeIfAbsent(node, _ -> new ReplicaLink(node, this, copy, host)));
        deleted.removeAll(replicas);
        if (second && serving) {
            assignment.members().stream()
                    .filter(node -> !replicas.contains(node) && !node.equals(host.self()))
                    .forEach(this::deleteCopy);
        }
        voters.poll(assignment, this::fsyncedOn, committed, this::responded);
        responded(epoch);
    }

    /** Returns the nodes that compute it. */
    List<String> requestChecksums(ShardChecksum.Request request) {
        seal();
        copy.startChecksum(request);
        return Stream.concat(
                        Stream.of(host.self()),
                        links.entrySet().stream()
                                .filter(link -> link.getValue().requestChecksum(request))
                                .map(Map.Entry::getKey))
                .toList();
    }

    private void deleteCopy(String node) {
        Invariant.check(!voters.contains(node), "a voter keeps its copy");
        if (deleted.add(node)) {
            new Message(Message.Kind.DELETE, epoch, 0, true, Bytes.EMPTY).send(host, node, response -> {
                if (!response.accepted()) {
                    deleted.remove(node);
                }
            });
        }
    }

    @Override
    public void changed(Database database, long now, Command command, byte[][] args) {
        Batch.writeCommand(commands, database, now, args);
        writes++;
    }

    @Override
    public void send() {
        if (commands.length() > BATCH_BYTES) {
            sealSoon();
        } else if (writes > 0 && !lingering && !links.isEmpty()) {
            // Without replicas the next poll is early enough.
            lingering = true;
            host.linger(() -> {
                lingering = false;
                seal();
            });
        }
    }

    /**
     * Ends the current batch in a task of its own, so that the batch has whole commands, and those of all clients that
     * are ready.
     */
    private void sealSoon() {
        if (!sealScheduled) {
            sealScheduled = true;
            host.execute(() -> {
                sealScheduled = false;
                seal();
            });
        }
    }

    /** Ends the current batch. Not to be called during a command. */
    void seal() {
        if (closed) {
            return;
        }
        if (writes > 0) {
            appendBatch(always || fsyncWanted || bytesSinceFsync > UNCOMMITTED_BYTES_MAX / 2);
        } else if (fsyncWanted && fsyncRequested < lastIndex()) {
            requestFsync();
        }
        fsyncWanted = false;
    }

    private void appendBatch(boolean fsync) {
        Batch batch =
                new Batch(new Position(epoch, copy.position().index() + 1), false, Bytes.EMPTY, commands.toBytes());
        uncommitted.add(new Uncommitted(batch.position().index(), batch.bytes(), writes, polls));
        uncommittedBytes += batch.bytes();
        bytesSinceFsync += batch.bytes();
        commands = new ByteWriter(Math.min(2 * BATCH_BYTES, batch.bytes() + batch.bytes() / 4));
        writes = 0;
        copy.append(batch);
        if (fsync) {
            fsyncHere();
        }
        links.values().forEach(link -> link.append(batch, fsync));
    }

    private void requestFsync() {
        fsyncHere();
        links.values().forEach(ReplicaLink::requestFsync);
    }

    private void fsyncHere() {
        long index = copy.position().index();
        fsyncRequested = index;
        bytesSinceFsync = 0;
        copy.file().sync(() -> {
            fsynced = index;
            responded(epoch);
        });
    }

    private long fsyncedOn(String node) {
        ReplicaLink link = links.get(node);
        return node.equals(host.self()) ? fsynced : link == null ? 0 : link.fsynced();
    }

    /** Advances the commit index after a response of a replica, the disk or the store. */
    void responded(long theirEpoch) {
        if (closed) {
            return;
        }
        long reached = Math.min(fsynced, voters.reached(this::fsyncedOn));
        committed = Math.max(committed, reached);
        inSync = count(link -> link.fsynced() > 0);
        while (!uncommitted.isEmpty() && uncommitted.getFirst().index <= committed) {
            uncommittedBytes -= uncommitted.remove().bytes;
        }
        while (!held.isEmpty() && held.getFirst().index <= committed) {
            held.remove().action.run();
        }
        List.copyOf(watchers).forEach(Runnable::run);
        if (serving != (reached > 0)) {
            serving = reached > 0;
            // Tells the replicas.
            requestFsync();
        }
        onProgress.accept(theirEpoch);
    }

    /** Returns the index of the batch with the latest write, which may still be open. */
    private long lastIndex() {
        return copy.position().index() + (writes > 0 ? 1 : 0);
    }

    boolean holdsReplies() {
        return committed < lastIndex()
                && (always || uncommittedBytes > UNCOMMITTED_BYTES_MAX || uncommittedPolls() > UNCOMMITTED_POLLS_MAX);
    }

    void afterCommit(Runnable action) {
        if (held.isEmpty() && committed >= lastIndex()) {
            action.run();
        } else {
            held.add(new Held(lastIndex(), action));
            fsyncWanted = true;
            sealSoon();
        }
    }

    Supplier<Persistence.Fsynced> fsynced() {
        long index = lastIndex();
        return () -> new Persistence.Fsynced(fsynced >= index ? 1 : 0, count(link -> link.fsynced() >= index));
    }

    Runnable watch(boolean fsync, Runnable listener) {
        fsyncWanted |= fsync;
        sealSoon();
        watchers.add(listener);
        return () -> watchers.remove(listener);
    }

    @Override
    public Runnable await(int replicas, IntConsumer response) {
        long index = lastIndex();
        Runnable check = () -> {
            int having = count(link -> link.applied() >= index);
            if (having >= replicas) {
                response.accept(having);
            }
        };
        check.run();
        return watch(false, check);
    }

    private int count(Predicate<ReplicaLink> condition) {
        return (int) links.values().stream().filter(condition).count();
    }

    @Override
    public int replicas() {
        return inSync;
    }

    boolean hasAllWrites(String node) {
        ReplicaLink link = links.get(node);
        return link != null && link.applied() == lastIndex();
    }

    /** Logs the open batch, so that the file matches the memory. Held replies are never sent. */
    void close() {
        seal();
        closed = true;
        links.values().forEach(ReplicaLink::close);
    }
}
