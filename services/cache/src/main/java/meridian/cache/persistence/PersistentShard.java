package meridian.cache.persistence;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Invariant;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Persistence;
import meridian.cache.engine.ReplicationFeed;
import meridian.store.state.StateChecksum;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates one shard of the persistent cache, so that no committed write is lost in a failover or a power loss. Each
 * node has one instance per shard, which only the shard's thread uses.
 *
 * <p>The protocol resembles Raft, with two differences. The primary executes a command first and logs its effects
 * afterwards, because the effects of a script are not known in advance. And a shard's <em>epoch</em> (Raft's term) and
 * <em>voters</em> (the nodes whose copies count) are kept in the cluster's store, as its {@link Quorum}. The shard map
 * only nominates a primary. It may be stale or differ between nodes, which delays writes but cannot lose them.
 *
 * <h2>States</h2>
 *
 * <ul>
 *   <li><b>Starting.</b> The node has replayed its file. It refuses all messages until it has read the epoch from the
 *       store, because it does not remember which epochs it has promised to refuse. It still notes their epochs.
 *   <li><b>Replica.</b> It applies and logs the batches of the highest epoch that it has seen.
 *   <li><b>Candidate</b> ({@link Election}). The map names this node. It increments the epoch in the store, and
 *       <em>fences</em> the voters: each reports its last {@link Position} (epoch and index), and from then on refuses
 *       lower epochs. The candidate wins if the voters that answered with data include one of every majority, and none is ahead
 *       of it. If one is ahead, the candidate reports that, and the map nominates the node with the newest copy.
 *   <li><b>Primary</b> ({@link Primary}). It logs an empty batch in its epoch, and serves clients once that is
 *       committed. It stops serving while no majority is in sync.
 * </ul>
 *
 * <p>A candidate or primary becomes a replica when it sees a higher epoch, or when the map names another node.
 *
 * <h2>A write</h2>
 *
 * <p>The primary collects executed commands into a {@link Batch}, appends it to its file, and sends it over each
 * {@link ReplicaLink}. The batch is <em>committed</em> once the primary and a majority of the voters (of which it is
 * normally one) have fsynced it. With {@code persistence: always} every reply, also to a read, is held until all
 * earlier writes are committed. With {@code everysec} fsyncs happen once a second, and replies wait only if commits
 * fall far behind, so acknowledged writes that are not yet committed can be lost.
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>An epoch has at most one candidate or primary, since the store gives it to one node.
 *   <li>A copy appends batches without gaps, and their epochs never decrease. So equal positions mean equal data.
 *   <li>A new primary has a complete copy with every committed batch: one of the fenced voters has that batch, and
 *       the old primary can reach no majority without them.
 *   <li>A replica counts towards a commit only with a batch that the primary has written in its own epoch.
 *   <li>A majority of the stored voters has every committed batch. While the primary changes the {@link Voters}, a
 *       commit needs a majority of both sets. It stores the new set only when that has caught up and the epoch is
 *       unchanged, and never tells a voter to delete its copy.
 * </ol>
 *
 * <p>The code asserts what one node can see of these. {@code meridian simulate --only cache} checks their result.
 *
 * <h2>Failures</h2>
 *
 * <ul>
 *   <li>A deposed primary never sends its held replies, so those writes have an unknown outcome. Until it notices, it
 *       can serve stale reads.
 *   <li>A replica that has missed batches gets them from the primary's backlog. If it is too far behind, or has batches
 *       that the primary lacks, it gets a full sync, and keeps its old file until the new one is complete.
 *   <li>A voter whose file is missing, truncated or corrupt does not count in an election, since it may have lost
 *       writes that it had confirmed. The exception to invariant 3: if all voters that are still members have
 *       answered, none with a corrupt file, but too few have data, the newest remaining copy wins and the node warns of
 *       possible loss.
 *   <li>A failed write or fsync stops the node. While the store is unavailable, there is no election.
 * </ul>
 */
public final class PersistentShard implements Persistence {
    static final int POLLS_PER_SECOND = 10;

    private static final Logger LOG = LoggerFactory.getLogger(PersistentShard.class);
    private static final int SILENT_POLLS_MAX = 5 * POLLS_PER_SECOND;

    private final Mode mode;
    private final ShardCopy copy;
    private final ShardHost host;
    private Runnable onChange = () -> {};
    private @Nullable Election election;
    private @Nullable Primary primary;

    /**
     * The highest epoch that this node has seen; lower ones are refused. Each epoch is in the store before it is used,
     * so a restarted node reads it there.
     */
    private long epoch;

    private boolean knowsEpoch;
    private boolean awaitsStore;
    private long polls;
    private long nextElection;
    private volatile boolean electedWithoutQuorum;

    // As a replica.
    private String servingPrimary = "";
    private long lastMessage;
    private long sequence;
    private ByteWriter parts = new ByteWriter(0);

    PersistentShard(Mode mode, ShardCopy copy, ShardHost host) {
        this.mode = mode;
        this.copy = copy;
        this.host = host;
        copy.load();
        copy.cache().persist(this);
    }

    /** @param listener is called when {@link #isServing} may have changed */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** Called {@link #POLLS_PER_SECOND} times a second. */
    public void poll(Assignment assignment) {
        if (++polls % POLLS_PER_SECOND == 0 && polls - lastMessage <= SILENT_POLLS_MAX) {
            // The primary may have failed before it asked for this.
            copy.file().sync(() -> {});
        }
        if (!knowsEpoch) {
            askStore(host::readQuorum, _ -> knowsEpoch = true);
        } else if (!assignment.primary().equals(host.self())
                || !assignment.members().contains(host.self())) {
            stepDown("the shard map no longer names this node");
        } else if (primary == null) {
            campaign(assignment);
        }
        if (primary != null) {
            primary.poll(assignment);
        }
        if (primary != null) {
            // Its poll may have resumed clients.
            primary.seal();
        }
        copy.file().flush();
        copy.checksum().ifPresent(ShardChecksum::poll);
        copy.rewriteIfDue();
    }

    /** Returns the nodes that compute it; none unless this is the primary. */
    List<String> requestChecksums(ShardChecksum.Request request) {
        return primary != null && primary.isServing() ? primary.requestChecksums(request) : List.of();
    }

    /** Returns this copy's checksum for a request, if that is the latest one. Any thread may call it. */
    Optional<Future<StateChecksum>> checksum(long request) {
        return copy.checksum().flatMap(newest -> newest.resultOf(request));
    }

    /** Deletes a copy that a majority contradicts. As after the loss of its disk, it has no vote until a full sync has ended. */
    void discard() {
        stepDown("its copy differs from the majority");
        guarded(copy::delete);
        // The primary's next message is then out of sequence, so that it asks for the position again.
        sequence = host.randomness().nextLong();
    }

    private void askStore(Supplier<CompletableFuture<Quorum>> request, Consumer<Quorum> then) {
        if (!awaitsStore) {
            awaitsStore = true;
            request.get()
                    .whenCompleteAsync(
                            (row, failure) -> {
                                awaitsStore = false;
                                if (failure == null) {
                                    observe(row.epoch());
                                    then.accept(row);
                                } else {
                                    LOG.debug(
                                            "Failed to access the voters of {}",
                                            copy.file().path(),
                                            failure);
                                }
                            },
                            host);
        }
    }

    private void campaign(Assignment assignment) {
        if (election == null && polls >= nextElection) {
            long known = Math.max(epoch, position().epoch());
            askStore(
                    () -> host.updateQuorum(row -> new Quorum(Math.max(known, row.epoch()) + 1, row.voters())), row -> {
                        if (row.epoch() == epoch) {
                            election = new Election(copy, host, row, this::observe);
                        }
                    });
        } else if (election != null && election.poll(assignment.members())) {
            if (copy.isPartial()) {
                // The next poll checks what was loaded.
                guarded(copy::load);
            } else {
                promote(election);
            }
        }
    }

    private void promote(Election won) {
        if (!won.hasQuorum() && !host.isRestoring()) {
            electedWithoutQuorum = true;
            LOG.warn(
                    "Most of the voters {} have no {}: continuing with the newest remaining copy",
                    won.quorum().voters(),
                    copy.name());
        }
        LOG.info("Elected for {} in epoch {}: no voter that answered is ahead of {}", copy.name(), epoch, position());
        election = null;
        primary = new Primary(copy, host, won.quorum(), mode == Mode.ALWAYS, seen -> {
            observe(seen);
            onChange.run();
        });
        copy.cache().write(primary);
    }

    private void observe(long seen) {
        if (seen > epoch) {
            epoch = seen;
            servingPrimary = "";
            if (primary != null || election != null) {
                // Its shard map is probably stale.
                nextElection = polls + POLLS_PER_SECOND;
            }
            stepDown("epoch " + seen + " has begun");
        }
    }

    private void stepDown(String reason) {
        if (primary != null || election != null) {
            LOG.info("Stepping down for {}: {}", copy.name(), reason);
        }
        election = null;
        if (primary != null) {
            primary.close();
            primary = null;
            copy.cache().write(ReplicationFeed.NONE);
            onChange.run();
        }
    }

    CompletableFuture<byte[]> receive(String from, byte[] bytes) {
        Message message = Message.decode(bytes);
        observe(message.epoch());
        boolean accepted = knowsEpoch && message.epoch() == epoch && accept(message);
        if (accepted) {
            Invariant.check(primary == null && election == null, "only one node sends in epoch %d", epoch);
            sequence = message.sequence();
            servingPrimary = message.serving() ? from : "";
            lastMessage = polls;
        }
        byte[] response = new Message.Response(
                        accepted,
                        epoch,
                        position(),
                        copy.isPartial(),
                        corruption().isPresent())
                .encode();
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        if (message.kind() == Message.Kind.FSYNC || copy.file().isCongested()) {
            copy.file().sync(() -> done.complete(response));
        } else {
            done.complete(response);
        }
        return done;
    }

    private boolean accept(Message message) {
        boolean inSequence = message.sequence() == sequence + 1;
        byte[] body = message.body().array();
        return switch (message.kind()) {
            case FENCE -> {
                parts = new ByteWriter(0);
                yield true;
            }
            case DELETE -> guarded(copy::delete);
            case FULL -> inSequence && host.hasDiskSpace(new ByteReader(body).varint()) && guarded(copy::beginFullSync);
            case CHECKSUM -> inSequence && guarded(() -> copy.startChecksum(ShardChecksum.Request.decode(body)));
            case PART -> inSequence && guarded(() -> parts.raw(body));
            case BATCH, FSYNC -> inSequence && (body.length == 0 || guarded(() -> apply(body)));
        };
    }

    private void apply(byte[] lastPart) {
        Batch batch = Batch.decode(
                parts.length() == 0 ? lastPart : parts.raw(lastPart).toArray());
        parts = new ByteWriter(0);
        copy.apply(batch);
    }

    /** Changes the copy, and stops the node if that fails, since the memory may then not match the file. */
    private boolean guarded(Runnable change) {
        try {
            change.run();
            return true;
        } catch (RuntimeException e) {
            copy.beginFullSync();
            host.fail("Failed to update the cache from " + copy.file().path() + " or its primary", e);
            return false;
        }
    }

    public Cache cache() {
        return copy.cache();
    }

    public Position position() {
        return copy.position();
    }

    /** Returns whether it is the primary, and a majority is in sync. Otherwise no command may run. */
    public boolean isServing() {
        return primary != null && primary.isServing();
    }

    /** Returns whether that node is the primary and commits writes. Only its replicas and the node itself know. */
    public boolean isWritableOn(String node) {
        return primary != null
                ? primary.isWritable()
                : node.equals(servingPrimary) && polls - lastMessage <= SILENT_POLLS_MAX;
    }

    /** Returns whether it has a complete copy from the latest primary. */
    public boolean isCurrent() {
        return !copy.isPartial() && epoch > 0 && position().epoch() == epoch;
    }

    /** Returns whether it is a candidate that cannot win, so that another one has to be nominated. */
    public boolean isBehind() {
        return election != null && election.isBehind();
    }

    public boolean canHandOverTo(String node) {
        return primary != null && primary.hasAllWrites(node);
    }

    /** Returns whether a node may be a voter. Only the primary knows; a candidate has to assume it. */
    public boolean mayBeVoter(String node) {
        return primary == null || primary.isVoter(node);
    }

    public long uncommittedWrites() {
        return primary == null ? 0 : primary.uncommittedWrites();
    }

    /**
     * Returns whether this process became the primary when most voters had lost their files. Any thread may call it.
     */
    public boolean mayHaveLostWrites() {
        return electedWithoutQuorum;
    }

    public Optional<String> corruption() {
        return copy.corruption();
    }

    @Override
    public Mode mode() {
        return mode;
    }

    @Override
    public boolean isLoading() {
        return host.isRestoring();
    }

    @Override
    public Optional<String> diskRefusal() {
        return host.diskRefusal();
    }

    @Override
    public boolean holdsReplies() {
        return primary == null || primary.holdsReplies();
    }

    @Override
    public void afterCommit(Runnable action) {
        if (primary != null) {
            primary.afterCommit(action);
        }
    }

    @Override
    public Supplier<Fsynced> fsynced() {
        return Objects.requireNonNull(primary).fsynced();
    }

    @Override
    public Runnable watchFsyncs(Runnable listener) {
        return Objects.requireNonNull(primary).watch(true, listener);
    }

    @Override
    public void rewrite() {
        copy.requestRewrite();
    }

    @Override
    public List<String> info() {
        return copy.info();
    }

    /** Called after the shard's thread has stopped. */
    void close() {
        if (primary != null) {
            primary.close();
        }
        copy.file().close();
    }

    boolean isRewriting() {
        return copy.isRewriting();
    }
}
