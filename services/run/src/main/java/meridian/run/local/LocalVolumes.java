package meridian.run.local;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.base.Ticker;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.cluster.JsonRow;
import meridian.cluster.ResourceType;
import meridian.cluster.Rpc;
import meridian.cluster.Table;
import meridian.component.NodeContext;
import meridian.run.ProcessTemplate;
import meridian.run.ReleaseProcess;
import meridian.run.VolumeName;
import meridian.run.Volumes;
import meridian.run.local.VolumeFiles.Folder;
import meridian.run.local.VolumeRows.Discard;
import meridian.run.local.VolumeRows.Intent;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Volumes as folders on the nodes. A request only changes a volume's row. Its node then moves it, or the leader releases it. See {@code
 * docs/runner.md} for why no two instances can have one.
 */
final class LocalVolumes implements Volumes, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalVolumes.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** After a failed move the service runs again for so long before the next attempt. */
    private static final Duration MOVE_RETRY_DELAY = Duration.ofMinutes(1);

    private static final Duration RELEASE_TIMEOUT = Duration.ofMinutes(15);

    final VolumeHolders holders;
    private final NodeContext node;
    private final String self;
    private final Runner runner;
    private final VolumeRows rows;
    private final VolumeFiles files;
    private final VolumeTransfers transfers;
    private final Ticker ticker;
    private final Rpc<String, Report> reports;
    private final CompletableFuture<Job> upkeep = new CompletableFuture<>();
    private final CompletableFuture<Job> releases = new CompletableFuture<>();
    private final List<Runnable> unwatch;
    private final Map<VolumeName, Long> measured = new ConcurrentHashMap<>();
    private final Map<VolumeName, Long> failedMoves = new HashMap<>();

    /** When this node, as the leader, first saw each released copy. */
    private final Map<Folder, Long> releasedSince = new HashMap<>();

    private volatile List<Folder> folders = List.of();

    /**
     * What a node says about one volume.
     *
     * @param spareBytes on its disk; negative if it cannot keep volumes
     * @param isReleased whether the node knows of a release, and has no instance with the volume
     */
    record Report(long spareBytes, @Nullable Long usedBytes, boolean isReleased) {}

    LocalVolumes(NodeContext node, Runner runner) {
        this.node = node;
        this.self = node.cluster().self().node().name();
        this.runner = runner;
        this.ticker = node.environment().ticker();
        this.rows = new VolumeRows(node.state());
        this.files = new VolumeFiles(node, runner);
        this.holders = new VolumeHolders(node, runner, rows);
        this.transfers = new VolumeTransfers(node, files, name -> action -> holders.pause(name, action));
        this.reports = node.cluster()
                .rpc(Rpc.Spec.of("run-volume", String.class, Report.class), name -> report(VolumeName.parse(name)));
        upkeep.complete(node.jobs().every("volumes", Jobs.UNTIL_TRIGGERED, this::keepUp));
        releases.complete(node.jobs().onLeader("release-volumes", Jobs.UNTIL_TRIGGERED, _ -> finishReleases()));
        node.jobs().onLeader("erase-volumes", Duration.ofMinutes(1), _ -> eraseExpired());
        this.unwatch = List.of(
                node.state().watch(VolumeRows.COPIES, upkeep.join()::trigger),
                node.state().watch(VolumeRows.COPIES, releases.join()::trigger),
                node.state().watch(VolumeRows.DISCARDS + self + "/", upkeep.join()::trigger));
        node.cluster().onChange((_, after) -> {
            if (after.isPresent() && after.get().draining()) {
                upkeep.join().trigger();
            }
        });
    }

    private Report report(VolumeName name) {
        boolean isReleased =
                rows.copy(name).get().filter(VolumeRows.Copy::isReleased).isPresent() && holders.confirmRelease(name);
        return new Report(runner.volumeProblem().isEmpty() ? files.spareBytes() : -1, measured.get(name), isReleased);
    }

    VolumePlacement placement(ProcessTemplate template) {
        if (!(template instanceof ReleaseProcess process)) {
            return VolumePlacement.ANYWHERE;
        }
        Set<VolumeName> missing = new HashSet<>();
        Map<VolumeName, VolumeRows.Copy> copies = new LinkedHashMap<>();
        for (VolumeName name : process.volumes().keySet()) {
            // The rows are created together, so in this order a new volume never seems to be missing.
            boolean exists = rows.volume(name).get().isPresent();
            Optional<VolumeRows.Copy> copy = rows.copy(name).get();
            if (copy.isPresent()) {
                copies.put(name, copy.get());
            } else if (exists) {
                missing.add(name);
            }
        }
        return new VolumePlacement(missing, copies);
    }

    /** Creates those of an instance's volumes that have never existed, and records its lease. */
    void prepare(Set<VolumeName> names) throws InterruptedException {
        for (VolumeName name : names) {
            Optional<String> problem = runner.volumeProblem();
            Refusal.unless(problem.isEmpty(), REFUSED, "its node cannot keep a volume: " + problem.orElse(""));
            node.state().catchUp();
            if (rows.volume(name).get().isEmpty()) {
                Folder folder = newFolder(name);
                files.create(folder);
                node.state()
                        .update(txn -> adopt(
                                txn, self, folder, rows.volume(name).get(txn).isEmpty()));
            }
            long lease = holders.lease().toMillis();
            if (rows.copy(name).get().filter(copy -> copy.leaseMillis() < lease).isPresent()) {
                node.state()
                        .update(txn -> rows.copy(name)
                                .get(txn)
                                .ifPresent(copy -> rows.copy(name).put(txn, copy.withLease(lease))));
            }
        }
    }

    /** Otherwise an instance that is killed for its files would write some more at each start. */
    void requireRoom(VolumeName name, long bytesMax) {
        Refusal.unless(
                measured.getOrDefault(name, 0L) <= bytesMax || measure(name) <= bytesMax,
                REFUSED,
                "its files exceed the size of the volume " + name.name() + ": raise that");
        Refusal.unless(files.spareBytes() >= 0, REFUSED, "the disk of its volume is nearly full");
    }

    private Folder newFolder(VolumeName name) {
        return new Folder(name, node.environment().clock().unixMillis());
    }

    /** Makes a new copy the volume's, or else has it deleted. */
    private boolean adopt(Table.Txn txn, String owner, Folder folder, boolean isWanted) {
        if (isWanted) {
            rows.volume(folder.name()).put(txn, true);
            rows.copy(folder.name()).put(txn, VolumeRows.Copy.on(owner, folder.id()));
        } else {
            rows.discard(txn, owner, Discard.of(folder.name(), folder.id()));
        }
        return isWanted;
    }

    /** Returns the bytes of a volume on this node. */
    long measure(VolumeName name) {
        Optional<VolumeRows.Copy> copy = rows.copy(name).get();
        try {
            if (copy.isPresent()) {
                measured.put(name, files.measure(new Folder(name, copy.get().id())));
            }
        } catch (Refusal e) {
            LOG.warn("Failed to measure the volume {}: {}", name, e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return measured.getOrDefault(name, 0L);
    }

    @Override
    public List<Volume> all() {
        Set<VolumeName> names = rows.names();
        Map<VolumeName, VolumeRows.Copy> copies = rows.copies();
        List<Volume> all = new ArrayList<>();
        for (VolumeName name : names) {
            VolumeRows.Copy copy = copies.get(name);
            all.add(
                    copy == null
                            ? new Volume(name, State.MISSING, "", "")
                            : new Volume(name, stateOf(copy), copy.node(), copy.error()));
        }
        all.sort(Comparator.comparing(each -> each.name().toString()));
        return all;
    }

    private State stateOf(VolumeRows.Copy copy) {
        if (copy.isReleased()) {
            return State.RELEASING;
        }
        if (member(copy.node()).filter(each -> !node.cluster().isDown(each)).isEmpty()) {
            return State.UNREACHABLE;
        }
        return copy.intent() == Intent.MOVE ? State.MOVING : State.ATTACHED;
    }

    private Optional<ClusterMember> member(String name) {
        return node.cluster().members().stream()
                .filter(each -> each.node().name().equals(name))
                .findFirst();
    }

    private Optional<Report> ask(String owner, VolumeName name) {
        List<NodeId> alive = member(owner).filter(ClusterMember::isAlive).map(ClusterMember::node).stream()
                .toList();
        return reports.callEach(alive, name.toString(), TIMEOUT).join().values().stream()
                .findFirst();
    }

    @Override
    public Map<VolumeName, Long> usage(Collection<Volume> volumes) {
        Map<VolumeName, Long> usage = new HashMap<>();
        for (Volume volume : volumes) {
            ask(volume.node(), volume.name())
                    .map(Report::usedBytes)
                    .ifPresent(bytes -> usage.put(volume.name(), bytes));
        }
        return usage;
    }

    @Override
    public List<Copy> copiesHere() {
        return folders.stream()
                .map(folder -> new Copy(
                        folder.name(),
                        runner.volumesFolder().resolve(folder.toString()),
                        !mayBeArriving(folder)
                                && !isCurrent(folder)
                                && !isDiscarded(folder)
                                && rows.kept(folder.name(), folder.id()).get().isEmpty()))
                .toList();
    }

    private boolean isCurrent(Folder folder) {
        return rows.copy(folder.name())
                .get()
                .filter(copy -> copy.node().equals(self) && copy.id() == folder.id())
                .isPresent();
    }

    private boolean mayBeArriving(Folder folder) {
        return rows.copy(folder.name())
                .get()
                .filter(copy -> copy.target().equals(self))
                .isPresent();
    }

    private boolean isDiscarded(Folder folder) {
        return rows.discard(self, "").below().values().stream().anyMatch(order -> order.covers(folder));
    }

    /** Returns the nodes that could take a volume, the best first. The volumes of an application stay together. */
    private List<ClusterMember> candidates(VolumeName name, Predicate<ClusterMember> wanted) {
        List<ClusterMember> members = node.cluster().members().stream()
                .filter(each -> each.isAlive() && !each.draining() && wanted.test(each))
                .filter(each -> node.residencies()
                        .of(ResourceType.APPLICATION.id(name.application()))
                        .allows(each.site()))
                .toList();
        Map<NodeId, Report> known = reports.callEach(
                        members.stream().map(ClusterMember::node).toList(), name.toString(), TIMEOUT)
                .join();
        Map<NodeId, Long> spare = new HashMap<>();
        known.forEach((member, report) -> spare.put(member, report.spareBytes));
        Set<String> together = new HashSet<>();
        rows.copies().forEach((other, copy) -> {
            if (other.application().equals(name.application()) && !other.equals(name)) {
                together.add(copy.intent() == Intent.MOVE ? copy.target() : copy.node());
            }
        });
        return members.stream()
                .filter(each -> spare.getOrDefault(each.node(), -1L) > measured.getOrDefault(name, 0L))
                .sorted(Comparator.comparing((ClusterMember each) ->
                                !together.contains(each.node().name()))
                        .thenComparingLong(each -> -spare.getOrDefault(each.node(), 0L)))
                .toList();
    }

    private Optional<String> successor(VolumeName name, ClusterMember owner) {
        return candidates(
                        name,
                        each -> !each.node().equals(owner.node())
                                && each.site().region().equals(owner.site().region()))
                .stream()
                .map(each -> each.node().name())
                .findFirst();
    }

    private VolumeRows.Copy existing(Table.Txn txn, VolumeName name) {
        if (rows.volume(name).get(txn).isEmpty()) {
            throw Refusal.notFound("volume", name.toString());
        }
        return rows.copy(name)
                .get(txn)
                .orElseThrow(() -> new Refusal(REFUSED, "The volume " + name + " has no files."));
    }

    @Override
    public void move(VolumeName name, String target) {
        boolean canTake =
                !candidates(name, each -> each.node().name().equals(target)).isEmpty();
        node.state().update(txn -> {
            VolumeRows.Copy copy = existing(txn, name);
            Refusal.unless(!copy.isReleased(), REFUSED, "The volume " + name + " is being released.");
            if (copy.node().equals(target)) {
                rows.copy(name).put(txn, copy.with(Intent.KEEP, "", ""));
                return;
            }
            Refusal.unless(stateOf(copy) != State.UNREACHABLE, REFUSED, "Its node " + copy.node() + " is down.");
            Refusal.unless(
                    canTake,
                    REFUSED,
                    target
                            + " cannot take the volume. It must be a live member in the application's residency, isolate applications, and have room.");
            rows.copy(name).put(txn, copy.with(Intent.MOVE, target, ""));
        });
    }

    @Override
    public void detach(VolumeName name) {
        node.state().update(txn -> {
            VolumeRows.Copy copy = existing(txn, name);
            if (!copy.isReleased()) {
                rows.copy(name).put(txn, copy.with(Intent.DETACH, "", ""));
            }
        });
    }

    @Override
    public void delete(VolumeName name, Duration kept) {
        long until = node.environment().clock().unixMillis() + kept.toMillis();
        node.state().update(txn -> {
            if (rows.volume(name).get(txn).isPresent()
                    && rows.copy(name).get(txn).isEmpty()) {
                forget(txn, name, 0);
            } else {
                VolumeRows.Copy copy = existing(txn, name);
                rows.copy(name).put(txn, copy.with(Intent.DELETE, "", ""));
                if (kept.isPositive()) {
                    rows.kept(name, copy.id())
                            .put(txn, new VolumeRows.Kept(name.toString(), copy.with(Intent.KEEP, "", ""), until));
                }
            }
        });
    }

    @Override
    public Set<VolumeName> deleted(String application) {
        return rows.kept(application + ".").stream()
                .map(each -> VolumeName.parse(each.volume()))
                .collect(Collectors.toSet());
    }

    @Override
    public void undelete(VolumeName name) {
        List<VolumeRows.Kept> all = rows.kept(name + "@");
        if (all.isEmpty()) {
            throw Refusal.notFound("deleted volume", name.toString());
        }
        VolumeRows.Copy copy = all.getLast().copy();
        Refusal.unless(
                member(copy.node()).isPresent(),
                REFUSED,
                "Its files are on " + copy.node() + ", which is no longer a member.");
        // A service that has the volume creates an empty one as soon as the deletion is complete.
        boolean isBack = Poll.until(
                RELEASE_TIMEOUT,
                () -> node.state().transact(txn -> {
                    Refusal.unless(
                            rows.kept(name, copy.id()).get(txn).isPresent(),
                            REFUSED,
                            "Its files have just been erased.");
                    Optional<VolumeRows.Copy> present = rows.copy(name).get(txn);
                    if (present.isPresent()) {
                        if (!present.get().isReleased()) {
                            rows.copy(name).put(txn, present.get().with(Intent.DETACH, "", ""));
                        }
                        return false;
                    }
                    rows.kept(name, copy.id()).delete(txn);
                    rows.volume(name).put(txn, true);
                    rows.copy(name).put(txn, copy);
                    return true;
                }));
        Refusal.unless(isBack, BUSY, "The instance that has the volume " + name + " has not stopped.");
    }

    private void eraseExpired() {
        for (VolumeRows.Kept each : rows.kept("")) {
            JsonRow<VolumeRows.Kept> row =
                    rows.kept(VolumeName.parse(each.volume()), each.copy().id());
            if (each.untilMillis() <= node.environment().clock().unixMillis()) {
                node.state().update(txn -> {
                    if (row.get(txn).isPresent()) {
                        row.delete(txn);
                        discardEverywhere(
                                txn,
                                new Discard(each.volume() + "@", 0, each.copy().id()));
                    }
                });
            }
        }
    }

    /** @param id of its last copy, which a node with a fast clock may have made */
    private void forget(Table.Txn txn, VolumeName name, long id) {
        rows.volume(name).delete(txn);
        if (rows.kept(name, id).get(txn).isEmpty()) {
            discardEverywhere(txn, name + "@", id);
        }
    }

    @Override
    public void prune(String application) {
        node.state().update(txn -> discardEverywhere(txn, application + ".", 0));
    }

    private void discardEverywhere(Table.Txn txn, String prefix, long id) {
        txn.delete(KeyRange.prefix(Bytes.utf8(VolumeRows.KEPT + prefix)));
        discardEverywhere(
                txn,
                new Discard(prefix, 0, Math.max(id, node.environment().clock().unixMillis())));
    }

    private void discardEverywhere(Table.Txn txn, Discard order) {
        node.cluster()
                .members()
                .forEach(member -> rows.discard(txn, member.node().name(), order));
    }

    /** Runs on the leader. A copy is released when its node says so, or when the lease of its instance has certainly ended. */
    private void finishReleases() {
        Map<Folder, VolumeRows.Copy> released = new HashMap<>();
        rows.copies().forEach((name, copy) -> {
            if (copy.isReleased()) {
                released.put(new Folder(name, copy.id()), copy);
            }
        });
        releasedSince.keySet().retainAll(released.keySet());
        releases.join().setInterval(released.isEmpty() ? Jobs.UNTIL_TRIGGERED : POLL_INTERVAL);
        released.forEach((folder, copy) -> {
            Duration waited = ticker.since(releasedSince.computeIfAbsent(folder, _ -> ticker.nanos()));
            boolean hasExpired = waited.compareTo(LocalExecution.timeToEnd(Duration.ofMillis(copy.leaseMillis()))) > 0;
            if (hasExpired
                    || ask(copy.node(), folder.name())
                            .filter(Report::isReleased)
                            .isPresent()) {
                node.state().update(txn -> {
                    if (rows.copy(folder.name()).get(txn).equals(Optional.of(copy))) {
                        rows.copy(folder.name()).delete(txn);
                        if (copy.intent() == Intent.DELETE) {
                            forget(txn, folder.name(), copy.id());
                        }
                    }
                });
            }
        });
    }

    @Override
    public void export(VolumeName name, Consumer<byte[]> parts) throws InterruptedException {
        VolumeRows.Copy copy = node.state().transact(txn -> existing(txn, name));
        Refusal.unless(stateOf(copy) != State.UNREACHABLE, UNAVAILABLE, "its node " + copy.node() + " is down");
        transfers.read(new NodeId(copy.node()), new Folder(name, copy.id()), parts);
        // A move deletes the files, possibly while they are copied.
        Refusal.unless(
                node.state().transact(txn -> existing(txn, name)).id() == copy.id(),
                BUSY,
                "it was moved during the backup");
    }

    @Override
    public void restore(VolumeName name, List<String> regions, Iterator<byte[]> parts) throws InterruptedException {
        ClusterMember target = candidates(name, _ -> true).stream()
                .min(Comparator.comparing(each -> !regions.contains(each.site().region())))
                .orElseThrow(() -> new Refusal(REFUSED, "No node in the application's residency can keep a volume."));
        Folder folder = newFolder(name);
        transfers.write(target.node(), folder, parts);
        node.state()
                .update(txn -> rows.copy(name)
                        .get(txn)
                        .filter(copy -> !copy.isReleased())
                        .ifPresent(copy -> rows.copy(name).put(txn, copy.with(Intent.DETACH, "", ""))));
        node.state().catchUp();
        var _ = Poll.until(RELEASE_TIMEOUT, () -> rows.copy(name).get().isEmpty());
        boolean isAdopted = node.state()
                .transact(txn -> adopt(
                        txn,
                        target.node().name(),
                        folder,
                        rows.copy(name).get(txn).isEmpty()));
        Refusal.unless(isAdopted, BUSY, "The volume " + name + " has other files by now.");
    }

    @Override
    public void requireRemovable(NodeId leaving) {
        Optional<ClusterMember> member = member(leaving.name());
        rows.copies().forEach((name, copy) -> {
            if (member.isPresent() && copy.node().equals(leaving.name()) && !copy.isReleased()) {
                Refusal.unless(
                        !node.cluster().isDown(member.get()),
                        REFUSED,
                        leaving + " is down, and has the only copy of the volume " + name
                                + ": restore or detach that first.");
                Refusal.unless(
                        copy.intent() == Intent.MOVE
                                || successor(name, member.get()).isPresent(),
                        REFUSED,
                        "No other node of its region can take the volume " + name
                                + ": add one, or use `meridian app volume move`.");
            }
        });
    }

    @Override
    public List<String> pendingHandover(NodeId member) {
        List<String> tasks = new ArrayList<>();
        if (member.name().equals(self)) {
            rows.copies().forEach((name, copy) -> {
                if (copy.node().equals(self) || copy.target().equals(self)) {
                    tasks.add("the volume " + name + " to move"
                            + (copy.error().isEmpty() ? "" : ", which has failed: " + copy.error()));
                }
            });
            if (folders.stream().anyMatch(this::isDiscarded)) {
                tasks.add("the files of moved volumes to delete");
            }
        }
        return tasks;
    }

    /** Deletes the copies that it is told to, and moves volumes away from this node. */
    private void keepUp() throws InterruptedException {
        upkeep.join().setInterval(Jobs.UNTIL_TRIGGERED);
        Map<String, Discard> orders = rows.discard(self, "").below();
        if (runner.mayHaveVolumes()) {
            if (runner.problem().isPresent()) {
                return;
            }
            node.state().catchUp();
            folders = files.list();
        }
        for (Map.Entry<String, Discard> order : orders.entrySet()) {
            discard(order.getKey(), order.getValue());
        }
        ClusterMember own = member(self).orElse(null);
        for (Map.Entry<VolumeName, VolumeRows.Copy> each : rows.copies().entrySet()) {
            VolumeRows.Copy copy = each.getValue();
            if (own == null || !copy.node().equals(self)) {
                continue;
            }
            if (copy.intent() == Intent.MOVE) {
                moveAway(each.getKey(), copy);
            } else if (copy.intent() == Intent.KEEP && own.draining()) {
                upkeep.join().setInterval(POLL_INTERVAL);
                Long failed = failedMoves.get(each.getKey());
                if (failed == null || ticker.since(failed).compareTo(MOVE_RETRY_DELAY) > 0) {
                    successor(each.getKey(), own).ifPresent(target -> move(each.getKey(), target));
                }
            }
        }
    }

    private void discard(String key, Discard order) throws InterruptedException {
        boolean isDone = true;
        for (Folder folder : folders) {
            if (order.covers(folder) && mayBeArriving(folder)) {
                isDone = false;
            } else if (order.covers(folder) && !isCurrent(folder)) {
                files.delete(folder);
                folders = files.list();
            }
        }
        if (isDone) {
            node.state().update(rows.discard(self, key)::delete);
        }
    }

    /** The agent stops the instance, since the row no longer allows it. */
    private void moveAway(VolumeName name, VolumeRows.Copy copy) throws InterruptedException {
        if (!holders.confirmRelease(name)) {
            upkeep.join().setInterval(POLL_INTERVAL);
            return;
        }
        Folder arriving = newFolder(name);
        try (VolumeFiles.Reader reader = files.read(new Folder(name, copy.id()))) {
            Stream<byte[]> parts = Stream.generate(() -> {
                Refusal.unless(rows.copy(name).get().equals(Optional.of(copy)), REFUSED, "the move was cancelled");
                return reader.next();
            });
            transfers.write(
                    new NodeId(copy.target()),
                    arriving,
                    parts.takeWhile(part -> part.length > 0).iterator());
        } catch (Refusal e) {
            LOG.warn("Failed to move the volume {} to {}: {}", name, copy.target(), e.getMessage());
            failedMoves.put(name, ticker.nanos());
            node.state().update(txn -> {
                if (rows.copy(name).get(txn).equals(Optional.of(copy))) {
                    rows.copy(name)
                            .put(
                                    txn,
                                    copy.with(
                                            Intent.KEEP,
                                            "",
                                            "it could not be copied to " + copy.target() + "; see the log of " + self));
                }
                var _ = adopt(txn, copy.target(), arriving, false);
            });
            return;
        }
        node.state().update(txn -> {
            if (adopt(txn, copy.target(), arriving, rows.copy(name).get(txn).equals(Optional.of(copy)))) {
                rows.discard(txn, self, Discard.of(name, copy.id()));
            }
        });
    }

    @Override
    public void close() {
        unwatch.forEach(Runnable::run);
        transfers.close();
    }
}
