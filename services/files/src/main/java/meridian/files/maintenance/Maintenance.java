package meridian.files.maintenance;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.Rpc;
import meridian.cluster.Site;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.Topics;
import meridian.files.chunk.ChunkPlacement;
import meridian.files.chunk.Volumes;
import meridian.files.meta.Buckets;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.Queues;
import meridian.raft.Replicator;
import meridian.server.Refusal;
import meridian.spaces.Spaces;
import org.jspecify.annotations.Nullable;

/** The background jobs of files. Repair runs at the start, at intervals, when the members change, and on request. */
public final class Maintenance {
    private static final Rpc.Spec<Boolean, ChunkRepair.Report> REPAIR =
            Rpc.Spec.of("files-repair", Boolean.class, ChunkRepair.Report.class);
    private static final Rpc.Spec<Boolean, Long> MISSED = Rpc.Spec.of("files-missed-chunk", Boolean.class, Long.class);
    private static final Rpc.Spec<Boolean, Long> FREE = Rpc.Spec.of("files-free-bytes", Boolean.class, Long.class);
    private static final Duration REPAIR_TIMEOUT = Duration.ofHours(12);
    private static final Duration RETRY = Duration.ofSeconds(5);

    /** The pause before a pass is repeated early, as a multiple of its duration. */
    private static final int REST = 9;

    private final ObjectStore objects;
    private final NodeContext node;
    private final Cluster cluster;
    private final Duration interval;
    private final ChunkRepair chunks;
    private final ScrubPosition scrubbed;
    private final DrainCount drains;
    private final BucketMaintenance buckets;
    private final Rpc<Boolean, ChunkRepair.Report> repair;
    private final Rpc<Boolean, Long> missed;
    private final Rpc<Boolean, Long> free;
    private final Volumes volumes;
    private final Queue<CompletableFuture<ChunkRepair.Report>> scrubs = new ConcurrentLinkedQueue<>();
    private final AtomicLong gaps = new AtomicLong();

    private volatile @Nullable Job repairJob;

    private volatile long restsUntilNanos;
    private volatile long bucketCount;
    private volatile Optional<Epoch> repaired = Optional.empty();
    private volatile ChunkRepair.Report last = ChunkRepair.Report.NONE;

    /** While it stays the same, this node gets each new chunk that it should have. */
    private record Epoch(List<Site> staying, long gaps, long residencyMillis) {}

    public Maintenance(ObjectStore objects, Volumes volumes, NodeContext node, Duration interval, Duration grace) {
        this.objects = objects;
        this.node = node;
        this.cluster = node.cluster();
        this.interval = interval;
        this.chunks = new ChunkRepair(objects, volumes, cluster.self().node(), grace);
        this.scrubbed =
                new ScrubPosition(node.environment().disk(), node.folder().resolve("files/scrubbed"));
        this.drains = new DrainCount(node.state(), cluster.self().node());
        this.buckets = new BucketMaintenance(objects);
        this.repair = cluster.rpc(REPAIR, _ -> scrub());
        this.missed = cluster.rpc(MISSED, _ -> gaps.incrementAndGet());
        this.volumes = volumes;
        this.free = cluster.rpc(FREE, _ -> volumes.available());
        cluster.onChange(this::memberChanged);
    }

    /** @param metadata the group of the metadata space */
    public void start(Supplier<Replicator.Status> metadata) {
        restsUntilNanos = node.environment().ticker().nanos();
        node.jobs().every("missed-chunks", Duration.ofSeconds(1), this::reportMissedChunks);
        repairJob = node.jobs().every("repair", interval, this::repairPass);
        node.jobs().onLeader("lifecycle", interval, metadata, _ -> expireAndCount());
    }

    /** Returns advice if there were nearly too many buckets at the last repair pass. */
    public Optional<Problem> bucketLimit() {
        return Problem.nearLimit(
                "The cluster",
                bucketCount,
                Buckets.BUCKETS_MAX,
                "buckets",
                "No bucket can be created at the limit. Use prefixes within a bucket instead.");
    }

    public void notifyTopics() {
        buckets.notifyTopics(node.store(), node.services().find(Topics.class));
    }

    /** An overloaded node misses chunks all the time, so that does not shorten its pause after a pass. */
    private void reportMissedChunks() throws InterruptedException {
        Set<NodeId> lagging = objects.blobs().lagging();
        for (NodeId member : lagging.isEmpty() ? Set.<NodeId>of() : cluster.nodes(ClusterMember::isAlive)) {
            try {
                if (lagging.remove(member)) {
                    missed.call(member, true, RETRY).get();
                }
            } catch (ExecutionException _) {
                lagging.add(member);
            }
        }
        Job job = repairJob;
        if (job != null
                && repaired.isPresent()
                && !isRepaired()
                && node.environment().ticker().nanos() - restsUntilNanos > 0) {
            restsUntilNanos = node.environment().ticker().nanos() + REPAIR_TIMEOUT.toNanos();
            job.trigger();
        }
    }

    private void memberChanged(Optional<ClusterMember> before, Optional<ClusterMember> after) {
        // A member that was only unreachable may have accepted uploads meanwhile.
        if (after.filter(ClusterMember::isAlive).isPresent()
                && before.filter(member -> !member.isAlive() && member.liveness() != ClusterMember.Liveness.STOPPED)
                        .isPresent()) {
            gaps.incrementAndGet();
        }
        Job job = repairJob;
        if (job != null && !isRepaired()) {
            job.trigger();
        }
    }

    /** A lost member counts as draining, so that its chunks are replicated elsewhere. */
    public List<ClusterMember> members() {
        return cluster.members().stream()
                .map(each ->
                        each.isAlive() || !node.services().use(Spaces.class).isLost(each.node())
                                ? each
                                : new ClusterMember(each.site(), each.liveness(), true, each.roundTrip()))
                .toList();
    }

    /** Returns the members whose replicas count. A lost one does not, if enough others are there to replace it. */
    public List<ClusterMember> holders() {
        List<ClusterMember> all = members();
        boolean replaceable = all.stream().filter(member -> !member.draining()).count() >= ChunkPlacement.REPLICAS;
        return all.stream()
                .filter(member -> member.isAlive() || !member.draining() || !replaceable)
                .toList();
    }

    private Epoch epoch() {
        return new Epoch(
                members().stream()
                        .filter(member -> !member.draining())
                        .map(ClusterMember::site)
                        .toList(),
                gaps.get() + volumes.faults(),
                node.residencies().table().lastMove());
    }

    /** Whether a whole pass has run since the start and the last change of members. */
    public boolean isRepaired() {
        return repaired.equals(Optional.of(epoch()));
    }

    /** Whether a member has missed a chunk from this node and has not been notified yet. */
    public boolean hasUnreportedGaps() {
        return !Collections.disjoint(
                objects.blobs().lagging(),
                holders().stream().map(ClusterMember::node).toList());
    }

    private void repairPass() {
        long begin = node.environment().ticker().nanos();
        List<CompletableFuture<ChunkRepair.Report>> waiting =
                Stream.generate(scrubs::poll).takeWhile(Objects::nonNull).toList();
        Epoch epoch = epoch();
        try {
            if (!waiting.isEmpty() && cluster.members().getFirst().site().equals(cluster.self())) {
                expireAndCount();
            }
            long now = node.environment().clock().unixMillis();
            if (epoch.staying.size() > ChunkPlacement.REPLICAS) {
                objects.blobs().setFreeBytes(free.callAll(true, RETRY).join());
            }
            drains.beforePass(volumes.index());
            last = chunks.run(waiting.isEmpty() ? scrubbed.get().orElse(now) : 0);
            scrubbed.set(now);
            drains.afterPass(volumes.index());
            bucketCount = objects.buckets().count();
            repaired = Optional.of(epoch);
            waiting.forEach(each -> each.complete(last));
        } catch (RuntimeException e) {
            waiting.forEach(each -> each.completeExceptionally(e));
            throw e;
        }
        Duration rest = Collections.min(
                List.of(interval, node.environment().ticker().since(begin).multipliedBy(REST)));
        restsUntilNanos = node.environment().ticker().nanos() + rest.toNanos();
        Job job = repairJob;
        if (job != null) {
            job.setInterval(
                    last.missing() > 0 || chunks.mustErase() || !isRepaired()
                            ? Collections.min(List.of(interval, RETRY.plus(rest)))
                            : interval);
        }
    }

    private void expireAndCount() {
        buckets.expireAndCount(objects.instant());
        new Queues(objects.meta()).retain(cluster.nodes(_ -> true), objects.instant());
    }

    private ChunkRepair.Report scrub() {
        Job job = repairJob;
        if (job == null) {
            throw new Refusal(UNAVAILABLE, "The metadata space is not open on this node yet.");
        }
        CompletableFuture<ChunkRepair.Report> report = new CompletableFuture<>();
        scrubs.add(report);
        job.trigger();
        return report.join();
    }

    /** A pass that checks every byte. */
    public CompletableFuture<ChunkRepair.Report> repair(ClusterMember member) {
        return repair.call(member.node(), true, member.isAlive() ? REPAIR_TIMEOUT : RETRY);
    }

    public ChunkRepair.Report last() {
        return last;
    }

    /** Each chunk was written or verified within the 30 days before this time; 0 before the first pass. */
    public long scrubbedMillis() {
        return scrubbed.get().orElse(0L);
    }
}
