package meridian.files.maintenance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Residency;
import meridian.files.chunk.Blob;
import meridian.files.chunk.BlobId;
import meridian.files.chunk.ChunkId;
import meridian.files.chunk.ChunkIndex;
import meridian.files.chunk.ChunkPlacement;
import meridian.files.chunk.ReplicaPlanner;
import meridian.files.chunk.Volumes;
import meridian.files.meta.BodyPart;
import meridian.files.meta.MetaStore;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.Queues;
import meridian.files.meta.Tables;
import meridian.store.KeyValue;

/**
 * Reconciles this node's chunks with the metadata: restores missing ones, takes and gives up its share, and eventually collects garbage.
 * A pass looks only at the blobs that are unchecked in the local index: those that are new, damaged, scrubbed, or announced in the node's
 * queue. Not thread-safe.
 */
public final class ChunkRepair {
    private static final int RESTORES_AT_ONCE = 32;

    private final ObjectStore objects;
    private final MetaStore meta;
    private final Volumes volumes;
    private final NodeId self;
    private final Duration grace;

    /** The change of a residency after which this node last began to erase. */
    private long erasingMillis;

    /** The epochs of the uploads that were under way then, and so may not know of the change. */
    private Set<Long> earlierEpochs = Set.of();

    /** Counts what a pass finds. */
    private record Pass(LongAdder restored, LongAdder missing, LongAdder forbidden, Set<Long> openEpochs) {
        Pass() {
            this(new LongAdder(), new LongAdder(), new LongAdder(), new HashSet<>());
        }
    }

    /**
     * Result of a pass, in chunks.
     *
     * @param missing chunks that belong here but could not be fetched
     */
    public record Report(long restored, long missing, long collected, long liveBytes) {
        public static final Report NONE = new Report(0, 0, 0, 0);
    }

    /** @param grace how long garbage is kept for downloads in progress. No upload depends on it */
    public ChunkRepair(ObjectStore objects, Volumes volumes, NodeId self, Duration grace) {
        this.objects = objects;
        this.meta = objects.meta();
        this.volumes = volumes;
        this.self = self;
        this.grace = grace;
    }

    /** @param scrubbedMillis the start of the last pass; 0 to check all chunks and rows */
    public Report run(long scrubbedMillis) {
        meta.catchUp();
        long moved = lastMoveFromHere();
        objects.epochs().rotate();
        ChunkIndex index = volumes.index();
        index.markUnchecked(ScrubPosition.due(scrubbedMillis, now()).stream()
                .flatMap(slice -> index.chunks(slice.first(), slice.last()))
                .map(chunk -> {
                    volumes.scrub(chunk);
                    return chunk.blob();
                }));
        volumes.findLosses();
        survey(scrubbedMillis == 0);
        meta.catchUp();
        new Queues(meta).drain(self, blobs -> {
            index.markUnchecked(blobs.stream()
                    .flatMap(blob -> blob.isAll() ? index.chunks(blob).map(ChunkId::blob) : Stream.of(blob)));
            index.setDrains(index.drains() + 1);
        });
        Pass pass = new Pass();
        LongAdder collected = new LongAdder();
        index.unchecked().forEach(page -> check(page, pass));
        if (pass.forbidden.sum() > 0 && moved <= index.erasedMillis()) {
            // A node that did not know the residency yet has sent them.
            index.setErasedMillis(-1);
        }
        boolean erases = moved > index.erasedMillis() && hasHandedOver(moved, pass);
        index.drainGarbage(now() - (erases ? 0 : grace.toMillis()), page -> collected.add(collect(page)));
        if (erases && volumes.erase()) {
            index.setErasedMillis(moved);
        }
        return new Report(pass.restored.sum(), pass.missing.sum(), collected.sum(), volumes.compact(objects.instant()));
    }

    private long lastMoveFromHere() {
        return objects.blobs()
                .residencies()
                .lastMoveFrom(objects.blobs().planner().regionOf(self));
    }

    /** Returns whether this node may still have data that a residency has excluded from its region. */
    boolean mustErase() {
        return lastMoveFromHere() > volumes.index().erasedMillis();
    }

    private boolean hasHandedOver(long movedMillis, Pass pass) {
        if (erasingMillis != movedMillis) {
            erasingMillis = movedMillis;
            earlierEpochs = pass.openEpochs;
        }
        return pass.forbidden.sum() == 0 && Collections.disjoint(earlierEpochs, pass.openEpochs);
    }

    private Residency residencyOf(BodyPart part) {
        return objects.blobs().residencies().of(part.owner().resource());
    }

    private long now() {
        return objects.ports().clock().unixMillis();
    }

    /** Reads all part rows once after the members or a residency have changed or the index was lost, and again if a member was down then. */
    private void survey(boolean forced) {
        ReplicaPlanner planner = objects.blobs().planner();
        String members =
                objects.blobs().residencies().lastMove() + planner.membership() + (planner.isStable() ? " stable" : "");
        boolean changed = !volumes.index().surveyed().startsWith(members);
        if (!changed && !forced) {
            return;
        }
        boolean takesShare = planner.isStable() && volumes.available() > 0;
        volumes.index()
                .markUnchecked(meta.map(meta.all(Tables.PARTS), row -> place(row, planner, takesShare))
                        .flatMap(Optional::stream)
                        .filter(blob -> blob.nodes().contains(self))
                        .map(Blob::id));
        volumes.index().setSurveyed(members);
    }

    /** The order matters: the blobs, then a read barrier, then the epochs, then the rows, which {@link MetaStore} reads no older. */
    private void check(List<BlobId> page, Pass pass) {
        meta.catchUp();
        Set<Long> ended = page.stream()
                .map(BlobId::epoch)
                .distinct()
                .filter(epoch -> !objects.epochs().isLive(epoch))
                .collect(Collectors.toSet());
        ReplicaPlanner planner = objects.blobs().planner();
        Set<BlobId> incomplete = ConcurrentHashMap.newKeySet();
        Map<BlobId, Blob> own = meta.map(
                        page.stream(), id -> row(id).flatMap(row -> keep(row, planner, pass, incomplete)))
                .flatMap(Optional::stream)
                .collect(Collectors.toMap(Blob::id, blob -> blob));
        page.stream()
                .filter(id -> !own.containsKey(id) && !ended.contains(id.epoch()))
                .forEach(id -> pass.openEpochs.add(id.epoch()));
        own.values().stream()
                .flatMap(blob -> blob.chunks().stream()
                        .filter(chunk -> !volumes.has(chunk))
                        .map(chunk -> Map.entry(blob, chunk)))
                .gather(Gatherers.mapConcurrent(RESTORES_AT_ONCE, lack -> {
                    if (objects.blobs().restore(lack.getKey(), lack.getValue())) {
                        return pass.restored;
                    }
                    incomplete.add(lack.getKey().id());
                    return pass.missing;
                }))
                .forEach(LongAdder::increment);
        volumes.index()
                .markChecked(
                        own.values().stream()
                                .filter(blob -> !incomplete.contains(blob.id()))
                                .map(Blob::id)
                                .toList(),
                        page.stream()
                                .filter(id -> !own.containsKey(id) && ended.contains(id.epoch()))
                                .toList(),
                        now());
    }

    /** Places a blob, and returns it if this node is listed then. It is added to the unsettled ones if the next pass has to look at it again. */
    private Optional<Blob> keep(KeyValue row, ReplicaPlanner planner, Pass pass, Set<BlobId> unsettled) {
        Residency residency = residencyOf(BodyPart.of(row));
        Optional<Blob> own =
                place(row, planner, false).filter(blob -> blob.nodes().contains(self));
        boolean isForbidden = own.isPresent() && !residency.allows(planner.regionOf(self));
        pass.forbidden.add(isForbidden ? 1 : 0);
        own.filter(blob -> isForbidden || !planner.within(residency).isSettled(blob))
                .ifPresent(blob -> unsettled.add(blob.id()));
        return own;
    }

    /** The epochs of these blobs have ended, but this node may have taken one of them again since. */
    private long collect(List<BlobId> page) {
        meta.catchUp();
        return volumes.forget(meta.map(
                        page.stream(),
                        id -> Optional.of(id)
                                .filter(_ -> row(id).filter(row ->
                                                BodyPart.of(row).blob().nodes().contains(self))
                                        .isEmpty()))
                .flatMap(Optional::stream));
    }

    private Optional<KeyValue> row(BlobId id) {
        return meta.get(Tables.part(id.body(), id.part()))
                .filter(row -> BodyPart.of(row).blob().id().equals(id));
    }

    /**
     * Adds this node to the row or removes it, and returns the blob as it is listed then. It decides again if the row changes, so that two
     * nodes cannot each rely on the other.
     */
    private Optional<Blob> place(KeyValue row, ReplicaPlanner ofCluster, boolean takesShare) {
        BodyPart scanned = BodyPart.of(row);
        ReplicaPlanner planner = ofCluster.within(residencyOf(scanned));
        BlobId id = scanned.blob().id();
        List<NodeId> nodes = decide(scanned, planner, takesShare);
        if (nodes.equals(scanned.blob().nodes())) {
            if (nodes.contains(self) && planner.lacksReplicas(scanned.blob())) {
                // The row may have been committed after the survey of those nodes.
                List<NodeId> replacements =
                        planner.replacements(scanned.blob(), scanned.owner().home());
                meta.update(txn -> Queues.announce(txn, id, replacements));
                objects.blobs().lagging().addAll(replacements);
            }
            return Optional.of(scanned.blob());
        }
        return meta.transact(txn -> txn.get(row.key())
                .filter(found -> BodyPart.of(found).blob().id().equals(id))
                .map(found -> {
                    BodyPart part = BodyPart.of(found);
                    Blob wanted = new Blob(
                            id, part.blob().size(), found.equals(row) ? nodes : decide(part, planner, takesShare));
                    txn.put(row.key(), part.with(wanted).encode());
                    Queues.announce(
                            txn,
                            id,
                            Stream.concat(wanted.nodes().stream(), Stream.of(self))
                                    .distinct()
                                    .toList());
                    return wanted;
                }));
    }

    /**
     * A node adds itself where a replica is missing or its share is: first the row, then the data. It removes itself once three others are
     * listed and have the data. It removes no other node: one that seems to have left may only have joined recently.
     */
    private List<NodeId> decide(BodyPart part, ReplicaPlanner planner, boolean takesShare) {
        Blob blob = part.blob();
        List<NodeId> nodes = new ArrayList<>(blob.nodes());
        if (!nodes.contains(self)) {
            if (planner.replacements(blob, part.owner().home()).contains(self)
                    || (takesShare
                            && planner.targets(blob.id(), part.owner().home()).contains(self))) {
                nodes.add(self);
            }
        } else if (!residencyOf(part).allows(planner.regionOf(self))) {
            List<NodeId> keepers = planner.keepers(blob, part.owner().home());
            if (!keepers.isEmpty()
                    && !planner.lacksReplicas(blob)
                    && keepers.stream().allMatch(node -> objects.blobs().isOn(node, blob))) {
                nodes.remove(self);
            }
        } else if (nodes.size() > ChunkPlacement.REPLICAS && planner.isStable()) {
            List<NodeId> keepers = planner.keepers(blob, part.owner().home());
            if (keepers.size() == ChunkPlacement.REPLICAS
                    && !keepers.contains(self)
                    && keepers.stream().allMatch(node -> objects.blobs().isOn(node, blob))) {
                nodes.remove(self);
            }
        }
        return nodes;
    }
}
