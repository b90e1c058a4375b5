package meridian.spaces;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import meridian.api.StoreReplies;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.base.Poll;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.component.NodeContext;
import meridian.server.Tasks;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.SpaceHealth;
import meridian.spaces.replica.GroupContext;
import meridian.spaces.replica.GroupHost;
import meridian.spaces.replica.RaftSpace;
import meridian.spaces.replica.SpaceFolder;
import meridian.store.Reply;

/** Copies residencies into the catalogue, from which the {@code Placer} moves the replicas, and erases what a split has left in other shards. */
public final class SpaceResidency {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final NodeContext node;
    private final GroupContext context;
    private final GroupHost host;
    private final Disk disk;

    /** The shards whose inherited keys had been deleted at the previous run. By now no reader should hold those. */
    private Set<Integer> trimmed = Set.of();

    SpaceResidency(NodeContext node, GroupContext context, GroupHost host) {
        this.node = node;
        this.context = context;
        this.host = host;
        this.disk = node.environment().disk();
    }

    void start() {
        context.router().refuseSpaces(name -> node.residencies().strictRefusal(Spaces.id(name)));
        node.jobs().every("erase", INTERVAL, this::erase);
        node.jobs().onLeader("residency", INTERVAL, _ -> {
            if (context.first().catalogue().ofClients().stream()
                    .anyMatch(space -> !wanted(space).equals(space.restrictions()))) {
                node.residencies().catchUp();
                context.first().catalogue().ofClients().stream()
                        .filter(space -> !wanted(space).equals(space.restrictions()))
                        .forEach(space -> StoreReplies.await(update(space.name(), UnaryOperator.identity())));
            }
        });
    }

    public static Restriction restriction(String space, Residency residency) {
        return new Restriction(SpaceKind.KIND.id(space), KeyRange.ALL, residency.regions());
    }

    private List<Restriction> wanted(Space space) {
        return node.residencies()
                .table()
                .find(SpaceKind.KIND.id(space.name()))
                .map(ResidencyTable.Entry::residency)
                .filter(residency ->
                        residency.restricts() || !space.restrictions().isEmpty())
                .map(residency -> List.of(restriction(space.name(), residency)))
                .orElse(space.restrictions());
    }

    /** Gives a client's space its current residency, together with another change. */
    CompletableFuture<Reply<Boolean>> update(String name, UnaryOperator<Space> change) {
        return context.changes()
                .change(name, (catalogue, space) -> catalogue.restricting(change.apply(space), wanted(space)));
    }

    /** See {@link Spaces#pendingRestriction}. */
    Optional<String> pending(String name, Restriction wanted) {
        SpaceHealth health = host.health();
        Catalogue catalogue = health.catalogue();
        Optional<Space> space =
                catalogue.space(name).filter(found -> found.restrictions().contains(wanted));
        if (space.isEmpty()) {
            return Optional.of("its residency is not in the catalogue yet");
        }
        return catalogue.groupsOf(space.get()).stream()
                .filter(group -> wanted.overlaps(group.range()))
                .filter(group -> !wanted.covers(group.range())
                        || !group.nodes().all().stream().map(catalogue::region).allMatch(wanted.residency()::allows))
                .findFirst()
                .map(group -> context.changes()
                        .splitObstacle(group, health)
                        .orElse("shard " + group.number() + " has yet to move"));
    }

    private Path marker(Group group, String name) {
        return SpaceFolder.of(node, group.number()).resolve(name);
    }

    private boolean isHere(Space space, Group group) {
        return disk.exists(
                space.paxos().isPresent() ? marker(group, SpaceFolder.ACCEPTOR) : SpaceFolder.of(node, group.number()));
    }

    /** A shard starts from its parent's files, and RocksDB would keep the deleted keys in those until it merges them. */
    private boolean mayHaveForeignKeys(Space space, Group group) {
        return space.restrictions().stream().anyMatch(each -> !each.covers(group.range()))
                && !disk.exists(marker(group, SpaceFolder.REWRITTEN));
    }

    private void erase() throws InterruptedException, ExecutionException {
        Catalogue catalogue = context.first().catalogue();
        Set<Integer> before = trimmed;
        trimmed = new HashSet<>();
        for (Group group : host.numbers().stream()
                .flatMap(number -> catalogue.group(number).stream())
                .toList()) {
            if (mayHaveForeignKeys(catalogue.spaceOf(group), group)
                    && catalogue.isSettled(group)
                    && host.space(group.number()).orElse(null) instanceof RaftSpace replica
                    && replica.control().machine().size().isPresent()) {
                trimmed.add(group.number());
                if (before.contains(group.number())) {
                    rewrite(catalogue.spaceOf(group), group, replica);
                }
            }
        }
    }

    private void rewrite(Space space, Group group, RaftSpace replica) throws InterruptedException, ExecutionException {
        Tasks.run(replica.control().machine()::defragment, Tasks.onPlatformThread("space-erase"))
                .get();
        // Closing the replica cancels the compaction without an error.
        if (!host.space(group.number()).equals(Optional.of(replica))) {
            return;
        }
        if (space.restrictions().stream().anyMatch(this::hasLeftThisRegion)) {
            // RocksDB's manifest has the first and the last key of each former file, until the database is opened
            // again.
            replica.reopen();
            Poll.until(
                    Duration.ofMinutes(1),
                    () -> host.space(group.number())
                                    .filter(open -> !open.equals(replica))
                                    .isPresent()
                            || !isHere(space, group));
        }
        if (isHere(space, group)) {
            disk.replace(marker(group, SpaceFolder.REWRITTEN), new byte[0]);
        }
    }

    private boolean hasLeftThisRegion(Restriction restriction) {
        return !restriction.residency().allows(node.cluster().self())
                && node.residencies()
                        .table()
                        .find(restriction.resource())
                        .filter(entry -> entry.movedMillis() > 0)
                        .isPresent();
    }

    /** See {@link RunningComponent#storedResources}. */
    Set<ResourceId> stored() {
        Catalogue catalogue = context.first().catalogue();
        Set<ResourceId> stored = new TreeSet<>(Set.of(SpaceKind.KIND.id(Spaces.DEFAULT)));
        for (Group group : catalogue.groups().values()) {
            Space space = catalogue.spaceOf(group);
            boolean isHere = isHere(space, group);
            if (isHere && !space.isInternal()) {
                stored.add(SpaceKind.KIND.id(space.name()));
            }
            for (Restriction each : space.restrictions()) {
                boolean inCatalogue =
                        !group.pinned() && each.protects(group.range().start());
                if (inCatalogue
                        || (isHere
                                && (each.overlaps(group.range())
                                        || (hasLeftThisRegion(each) && mayHaveForeignKeys(space, group))))) {
                    stored.add(each.resource());
                }
            }
        }
        return stored;
    }
}
