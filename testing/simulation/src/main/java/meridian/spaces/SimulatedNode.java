package meridian.spaces;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import meridian.base.Clock;
import meridian.base.Environment;
import meridian.base.Invariant;
import meridian.base.Machine;
import meridian.base.Memo;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.cluster.Site;
import meridian.component.ReplicaVerifier;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.health.NodeState;
import meridian.spaces.health.Reports;
import meridian.spaces.placement.Placer;
import meridian.spaces.replica.GroupContext;
import meridian.spaces.replica.GroupHost;
import meridian.spaces.replica.RaftSpace;
import meridian.spaces.replica.Replica;
import meridian.spaces.replica.Replicas;
import meridian.store.GroupControl;
import meridian.store.SimulatedThreads;
import meridian.store.StoreConfig;
import meridian.store.shard.Router;
import meridian.store.simulation.GroupStores;
import meridian.store.state.StoreMachine;
import meridian.testkit.SimulatedGroup;
import meridian.testkit.Simulation;

/** One life of a node's spaces component: the real host, reconcilers, placement and router, on simulated logs and threads. */
final class SimulatedNode implements Replicas, Reports.Peers {
    private static final Duration JOIN_INTERVAL = Duration.ofMillis(500);
    private static final SpacesConfig CONFIG = new SpacesConfig(
            15,
            Duration.ofMillis(250),
            1,
            Duration.ofMinutes(10),
            Duration.ofMinutes(10),
            64,
            4L << 30,
            5000,
            Duration.ofSeconds(1),
            Duration.ofHours(1),
            ReplicaVerifier.Schedule.NEVER);

    final GroupContext context;
    final GroupHost host;
    final PlacementJob placement;
    final SimulatedThreads threads;

    private final RegionsWorld world;
    private final Simulation simulation;
    private final Member self;
    private final Folders folders;
    private long steps;

    /**
     * What survives a crash.
     *
     * @param incarnations of the replicas that exist
     */
    record Folders(Map<Integer, Long> incarnations, Set<Integer> begun) {}

    SimulatedNode(
            RegionsWorld world, Simulation simulation, SystemGroup first, Site site, Clock clock, Folders folders) {
        this.world = world;
        this.simulation = simulation;
        this.self = first.raft().self();
        this.folders = folders;
        this.threads = new SimulatedThreads(simulation);
        Router router = new Router(
                first.control(),
                new Memo<>(first::catalogue, Catalogue::layout),
                (to, request, timeout) -> world.call(
                        this,
                        to,
                        timeout,
                        target -> target.context.router().forwarding().serve(request)),
                StoreConfig.DEFAULT,
                threads,
                new Environment(clock, simulation.ticker(), simulation.fork(), Machine.disk()));
        this.context = new GroupContext(
                first,
                CONFIG,
                () -> CompletableFuture.supplyAsync(() -> world.receivedBy(id()), threads.hub()),
                new Reports(id(), this, simulation.ticker(), simulation.fork()),
                router,
                threads.hub(),
                simulation.ticker());
        this.host = new GroupHost(context, this, site, () -> stepAfter(Duration.ZERO));
        this.placement = new PlacementJob(host, context);
        stepAfter(Duration.ZERO);
        place();
    }

    NodeId id() {
        return self.node();
    }

    @Override
    public Set<NodeId> alive() {
        return world.nodes().stream()
                .filter(node -> world.converse(id(), node))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public CompletableFuture<Boolean> send(NodeId to, Reports.Update update) {
        return world.call(
                        this,
                        to,
                        Duration.ofMillis(1500),
                        target -> CompletableFuture.completedFuture(
                                new byte
                                        [target.context.reports().receive(Reports.Update.decode(update.encode()))
                                                ? 1
                                                : 0]))
                .thenApply(
                        outcome -> outcome instanceof Outcome.Applied<byte[]>(byte[] accepted) && accepted.length > 0);
    }

    @Override
    public Map<Integer, NodeState.Progress> reported(Map<Integer, NodeState.Progress> progress) {
        progress.replaceAll((_, each) -> new NodeState.Progress(
                each.incarnation(),
                each.applied(),
                each.proposer(),
                each.report().map(RegionsWorld::withoutSize)));
        return progress;
    }

    private void stepAfter(Duration pause) {
        long expected = steps;
        threads.later(pause, () -> {
            if (pause.isZero() || steps == expected) {
                steps++;
                stepAfter(host.step());
                Invariant.check(host.errors().isEmpty(), "a reconciler has failed: %s", host.errors());
            }
        });
    }

    private void place() {
        SystemGroup first = context.first();
        CompletableFuture<?> step = first.control().store().group().role() == Role.LEADER
                ? placement.step(new Placer(
                        first.stayingSites(first.catalogue()),
                        alive(),
                        first.lost().get(),
                        (_, _) -> Duration.ZERO))
                : CompletableFuture.completedFuture(true);
        step.whenComplete((_, _) -> threads.later(Duration.ofSeconds(1), () -> {
            step.join();
            place();
        }));
    }

    @Override
    public boolean hasData(Space space, Group group) {
        return folders.incarnations.containsKey(group.number());
    }

    @Override
    public boolean founds(Group group) {
        return !folders.begun.contains(group.number())
                && group.founders().stream().anyMatch(self::isSameAs);
    }

    @Override
    public Opening open(Space space, Group group, List<StoreMachine> parents) {
        return new Opening(
                CompletableFuture.supplyAsync(
                        () -> new RaftSpace(group.number(), Optional.of(replica(space, group, parents)), context),
                        threads.hub()),
                () -> {});
    }

    private Replica replica(Space space, Group group, List<StoreMachine> parents) {
        GroupStores stores =
                world.group(group.number(), group.founders(), context.first().limits(space, CONFIG));
        boolean founds = founds(group);
        if (founds && space.replication().sharded()) {
            stores.found(id(), new StoreMachine.Seed(group.range(), parents));
            if (group.isMerged()) {
                simulation.fault("replicas merged");
            }
        }
        long incarnation = folders.incarnations.computeIfAbsent(
                group.number(), _ -> founds ? self.incarnation() : simulation.events());
        folders.begun.add(group.number());
        simulation.note(id() + " opens group " + group.number());
        stores.open(id());
        SimulatedReplica replica = new SimulatedReplica(
                new Member(id(), incarnation, self.peer(), self.client(), self.metrics(), true),
                stores.at(id()).orElseThrow(),
                stores);
        join(replica, group.number());
        return replica;
    }

    /** As Raft does: it takes the place of its earlier incarnation, or one that the leader has reserved. */
    private void join(SimulatedReplica replica, int number) {
        SimulatedGroup group = replica.stores.group();
        Optional<Member> earlier = group.members().stream()
                .filter(member -> member.node().equals(id()))
                .findFirst();
        if (earlier.filter(replica.self::isSameAs).isPresent()
                || replica.self.isSameAs(self)
                || folders.incarnations.getOrDefault(number, 0L) != replica.self.incarnation()) {
            return;
        }
        group.leader()
                .filter(leader -> world.converse(id(), leader))
                .flatMap(group::replicator)
                .filter(leader -> earlier.isPresent()
                        || leader.machine().unstarted().stream()
                                .anyMatch(place -> place.peer().equals(self.peer())))
                .ifPresent(leader -> leader.change(new Replicator.MemberChange.Join(
                        earlier.map(Member::learner).orElse(true) ? replica.self : replica.self.withVote())));
        threads.later(JOIN_INTERVAL, () -> join(replica, number));
    }

    @Override
    public void delete(int group) {
        folders.begun.add(group);
        Long incarnation = folders.incarnations.remove(group);
        if (incarnation != null) {
            SimulatedGroup log = world.group(group).group();
            boolean votes = log.members().stream()
                    .anyMatch(member ->
                            member.node().equals(id()) && member.incarnation() == incarnation && !member.learner());
            Invariant.check(
                    !votes || context.first().catalogue().isDeleted(group),
                    "%s deletes a replica that votes in group %s",
                    id(),
                    group);
            simulation.fault(votes ? "replica retired" : "replica moved");
            log.loseData(id());
        }
    }

    @Override
    public void fail(String advice, Throwable cause) {
        simulation.after(Duration.ZERO, () -> {
            throw new AssertionError(advice + ": " + cause, cause);
        });
    }

    private record SimulatedReplica(Member self, GroupControl control, GroupStores stores) implements Replica {
        @Override
        public void setReadLeases(boolean enabled) {
            // The simulated log has no votes. Leases have their own scenario.
        }

        @Override
        public boolean isRemoved() {
            return false;
        }

        @Override
        public boolean isStopped() {
            return false;
        }

        @Override
        public void close() {
            stores.close(self.node());
        }
    }
}
