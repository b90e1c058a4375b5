package meridian.spaces.replica;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.raft.Failures;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.server.Refusal;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.health.NodeState;
import meridian.spaces.health.SpaceHealth;
import meridian.store.GroupControl;
import meridian.store.shard.GroupReport;
import meridian.store.shard.Layout;
import meridian.store.shard.RoutedStore;
import meridian.store.state.StoreMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's groups open, reconciles those that it leads, and offers the spaces. It has no thread: its owner calls {@link #step},
 * which leaves slow work to {@link Replicas} and the executor.
 */
public final class GroupHost {
    private static final Logger LOG = LoggerFactory.getLogger(GroupHost.class);
    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(true);
    private static final Duration STEP = Duration.ofSeconds(1);

    /** How long it steps at the shorter interval after the catalogue has changed. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    private static final Duration OPENING_MAX = Duration.ofSeconds(3);

    /** A leadership transfer, and the reports of the old and the new leader, take at most this long. */
    private static final Duration TRANSFER_MAX = Duration.ofSeconds(5);

    public final ServedStores stores = new ServedStores();

    private final GroupContext context;
    private final SystemGroup first;
    private final Replicas replicas;
    private final Site site;
    private final Runnable wake;
    private final Map<Integer, Hosted> hosted = new TreeMap<>();
    private final Map<Integer, OpenSpace> ready = new ConcurrentHashMap<>();
    private final Map<Integer, String> errors = new ConcurrentSkipListMap<>();

    /** The groups that are known to have no data here. */
    private final Set<Integer> absent = new HashSet<>();

    private final Set<Integer> deleted = new HashSet<>();
    private final Map<Integer, Long> leaderLostAt = new ConcurrentHashMap<>();
    private final Reconciliation system;
    private CompletableFuture<?> announcement = DONE;
    private long reportedAt;
    private Map<NodeId, NodeState> routedBy = Map.of();
    private volatile Map<Integer, GroupReport> leaders = Map.of();
    private volatile long changedAt;

    /** @param wake requests a step soon; does not block */
    public GroupHost(GroupContext context, Replicas replicas, Site site, Runnable wake) {
        this.context = context;
        this.first = context.first();
        this.replicas = replicas;
        this.site = site;
        this.wake = wake;
        this.changedAt = context.ticker().nanos();
        this.reportedAt = changedAt;
        this.system = new Reconciliation(0, new RaftSpace(0, Optional.empty(), context));
        ready.put(0, system.group);
        first.control().onCatalogueChange(() -> {
            changedAt = context.ticker().nanos();
            wake.run();
        });
    }

    /** Opens the groups on disk before it returns, except for the damaged ones, which wait for other nodes. */
    public void openExisting() throws InterruptedException {
        Catalogue catalogue = first.catalogue();
        for (Group group : catalogue.groups().values()) {
            if (replicas.hasData(catalogue.spaceOf(group), group)) {
                Hosted each = new Hosted(catalogue.spaceOf(group), group, List.of());
                hosted.put(group.number(), each);
                try {
                    CompletableFuture.anyOf(each.opening.result(), each.opening.damaged())
                            .get();
                } catch (ExecutionException e) {
                    throw new Refusal(REFUSED, each.advice() + ". " + e.getMessage(), e);
                }
            }
        }
    }

    /** Returns the space, or nothing while this node cannot serve it. */
    public Optional<OpenSpace> space(int number) {
        return Optional.ofNullable(ready.get(number));
    }

    /** Returns the numbers of the groups that this node serves. */
    public List<Integer> numbers() {
        return ready.keySet().stream().sorted().toList();
    }

    public Optional<GroupControl> group(int number) {
        return space(number).map(open -> open instanceof RaftSpace raft ? raft.control() : null);
    }

    public Map<Integer, NodeState.Progress> progress(Predicate<Integer> wanted) {
        Map<Integer, NodeState.Progress> all = new HashMap<>();
        // Atomic with the removal that precedes closing.
        ready.keySet().stream()
                .filter(wanted)
                .forEach(number -> ready.computeIfPresent(number, (_, open) -> {
                    all.put(number, open.progress());
                    return open;
                }));
        return all;
    }

    /** Returns the nodes' last reports. They cover only the groups that not all nodes have. */
    public SpaceHealth health() {
        return new SpaceHealth(first.catalogue(), context.reports().received());
    }

    /** Returns whether a leader of the shard was reported in the last few seconds. */
    public boolean hadLeaderRecently(int number) {
        return leaders.containsKey(number) || leaderLostAt.containsKey(number);
    }

    /** Returns why the last reconciliation of a group has failed. */
    public Map<Integer, String> errors() {
        return errors;
    }

    /** Opens, reconciles and closes groups according to the catalogue, always on the same thread. Returns the time until the next step. */
    public Duration step() {
        Catalogue catalogue = first.catalogue();
        stores.withdraw(catalogue::isDeleted);
        catalogue.groups().values().forEach(group -> open(catalogue.spaceOf(group), group));
        system.step(catalogue);
        hosted.values().removeIf(each -> each.step(catalogue));
        context.router().dropRetired();
        for (Space space : catalogue.spaces()) {
            Layout.Keyspace keyspace = context.router().layout().spaces().get(space.name());
            if (!space.isEverywhere() && keyspace != null && keyspace.number() == space.number()) {
                stores.offer(
                        space,
                        first,
                        () -> new RoutedStore(
                                context.router(),
                                keyspace,
                                first.limits(space, context.config()),
                                first.accessTo(space)));
            }
        }
        deleteRetired(catalogue);
        if (announcement.isDone()) {
            announcement = catalogue.sites().contains(site)
                    ? context.changes().release(deleted)
                    : context.changes().announce(site);
        }
        boolean settling = context.ticker().since(changedAt).compareTo(SETTLING) < 0;
        if (settling || context.ticker().since(reportedAt).compareTo(STEP) >= 0) {
            report(catalogue);
        }
        boolean frequent = settling || catalogue.hasSeveralRegions();
        return frequent ? Collections.min(List.of(context.config().refresh(), STEP)) : STEP;
    }

    /** A replica that is no longer wanted is opened too: its group may still need its vote. */
    private void open(Space space, Group group) {
        int number = group.number();
        boolean wanted = space.isEverywhere() || group.voters().contains(first.self());
        if (hosted.containsKey(number) || (!wanted && absent.contains(number)) || replicas.awaitsBackup(space, group)) {
            return;
        }
        if (!wanted && !replicas.hasData(space, group)) {
            absent.add(number);
            return;
        }
        // An initial member that has lost its replica of the parent gets it again from the parent's group.
        List<StoreMachine> parents = group.parents().stream()
                .flatMap(parent -> group(parent).stream())
                .map(GroupControl::machine)
                .filter(machine -> machine.shard().sealed())
                .toList();
        if (parents.size() == group.parents().size() || !replicas.founds(group)) {
            absent.remove(number);
            hosted.put(number, new Hosted(space, group, parents));
        }
    }

    private void deleteRetired(Catalogue catalogue) {
        Set<Integer> inUse = new HashSet<>(hosted.keySet());
        hosted.values().forEach(each -> inUse.add(each.space.number()));
        for (int number = 1; number <= catalogue.lastNumber(); number++) {
            if (!deleted.contains(number) && !inUse.contains(number) && catalogue.isDeleted(number)) {
                replicas.delete(number);
                deleted.add(number);
            }
        }
    }

    /** Reports this node's replicas, and passes the leaders in all nodes' reports on to the router. */
    private void report(Catalogue catalogue) {
        if (catalogue.spaces().stream().allMatch(Space::isEverywhere)) {
            return;
        }
        reportedAt = context.ticker().nanos();
        context.reports()
                .publish(replicas.reported(progress(number -> number != 0
                        && catalogue.space(number).filter(Space::isEverywhere).isEmpty())));
        Map<NodeId, NodeState> received = context.reports().received();
        if (!received.equals(routedBy)) {
            routedBy = received;
            Map<Integer, GroupReport> next = new SpaceHealth(catalogue, received).leaders();
            leaders.keySet().stream()
                    .filter(number -> !next.containsKey(number))
                    .forEach(number -> leaderLostAt.put(number, reportedAt));
            leaders = next;
        }
        leaderLostAt.values().removeIf(time -> reportedAt - time > TRANSFER_MAX.toNanos());
        Map<NodeId, Duration> measured = context.reports().peers().roundTrips();
        context.router()
                .update(
                        leaders,
                        received.keySet().stream()
                                .collect(Collectors.toMap(node -> node, node -> measured.getOrDefault(node, STEP))));
    }

    /** Closes all groups. No {@link #step} may follow. */
    public CompletableFuture<?> close() {
        stores.withdraw(_ -> true);
        system.group.close();
        hosted.values().stream()
                .filter(each -> !each.opening.result().isDone())
                .forEach(each -> CompletableFuture.delayedExecutor(
                                each.opening.damaged().isDone() ? 0 : OPENING_MAX.toMillis(), TimeUnit.MILLISECONDS)
                        .execute(each.opening.abort()));
        return CompletableFuture.allOf(
                hosted.values().stream().map(each -> each.close(false)).toArray(CompletableFuture<?>[]::new));
    }

    /** Refreshes an open group, and runs its reconciler while this node leads it. */
    private final class Reconciliation {
        private final int number;
        private final OpenSpace group;
        private CompletableFuture<?> running = DONE;
        private long term = -1;
        private long startedAt;

        Reconciliation(int number, OpenSpace group) {
            this.number = number;
            this.group = group;
        }

        void step(Catalogue catalogue) {
            group.refresh(catalogue);
            Replicator.Status status = group.controller();
            if (status.role() != Role.LEADER) {
                errors.remove(number);
            } else if (status.term() != term
                    || (running.isDone() && context.ticker().since(startedAt).compareTo(STEP) >= 0)) {
                term = status.term();
                startedAt = context.ticker().nanos();
                running = context.then(DONE, _ -> group.reconcile(catalogue, status.term()))
                        .whenComplete((_, failure) -> {
                            if (failure == null || !ready.containsKey(number)) {
                                errors.remove(number);
                            } else if (errors.put(number, Failures.message(failure)) == null) {
                                LOG.warn("Failed to reconcile group {}; retrying in 1 s", number, failure);
                            }
                        });
            }
        }
    }

    /** A replica from the start of its opening to the end of its closing. */
    private final class Hosted {
        private final Space space;
        private final int number;
        private final List<Integer> seededBy;
        private final Replicas.Opening opening;
        private @Nullable Reconciliation open;
        private @Nullable CompletableFuture<?> closing;
        private boolean offered;

        Hosted(Space space, Group group, List<StoreMachine> parents) {
            this.space = space;
            this.number = group.number();
            this.seededBy = parents.isEmpty() ? List.of() : group.parents();
            this.opening = replicas.open(space, group, parents);
            opening.result().whenComplete((_, _) -> wake.run());
        }

        String advice() {
            return "Space " + space.name() + " cannot be used. To resync it from the other nodes, delete spaces/"
                    + number + " in the data folder, or: ./meridian up --rejoin " + first.self();
        }

        /** Returns whether it is closed. */
        boolean step(Catalogue catalogue) {
            if (closing != null) {
                return closing.isDone();
            }
            boolean inUse = hosted.values().stream()
                    .anyMatch(child -> child.seededBy.contains(number)
                            && !child.opening.result().isDone());
            if (catalogue.isDeleted(number) && !inUse) {
                opening.abort().run();
                close(true);
            } else if (opening.result().isCompletedExceptionally()) {
                replicas.fail(advice(), opening.result().exceptionNow());
            } else if (opening.result().isDone()) {
                OpenSpace group = opening.result().join();
                if ((group.isRemoved() || group.isStopped()) && !inUse) {
                    LOG.info(
                            "The replica of group {} {}",
                            number,
                            group.isRemoved() ? "was removed from it; deleting it" : "has stopped; opening it again");
                    close(group.isRemoved());
                } else {
                    serve(group, catalogue);
                }
            }
            return false;
        }

        private void serve(OpenSpace group, Catalogue catalogue) {
            if (open == null) {
                open = new Reconciliation(number, group);
                if (group instanceof RaftSpace raft) {
                    raft.control().onSealed(wake);
                }
            }
            open.step(catalogue);
            replicas.checkRepair(number, group, catalogue);
            if (group.knowsUsers(space)) {
                if (catalogue.space(space.number()).filter(Space::isEverywhere).isPresent()) {
                    stores.offer(space, first, group::store);
                    offered = true;
                } else {
                    // A space that gets a residency is served through the router from then on.
                    withdraw();
                }
                ready.put(number, group);
            }
        }

        private void withdraw() {
            if (offered) {
                stores.withdraw(served -> served == number);
                offered = false;
            }
        }

        CompletableFuture<?> close(boolean delete) {
            if (closing == null) {
                withdraw();
                ready.remove(number);
                errors.remove(number);
                closing = opening.result()
                        .handleAsync(
                                (group, _) -> {
                                    Optional.ofNullable(group).ifPresent(OpenSpace::close);
                                    if (delete) {
                                        replicas.delete(number);
                                    }
                                    return true;
                                },
                                context.executor())
                        .exceptionally(failure -> {
                            replicas.fail(advice(), failure);
                            return false;
                        });
                closing.thenRun(wake);
            }
            return closing;
        }
    }
}
