package meridian.detection;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.HeartbeatHistory;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.cluster.ClusterMember;
import meridian.cluster.FailureDetector;
import meridian.cluster.Site;
import meridian.detection.DetectionScenarios.Bug;
import meridian.net.LinkShape;
import meridian.net.LinkStatus;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.Health;
import meridian.registry.check.CheckEnvironment;
import meridian.registry.check.CheckRunner;
import meridian.registry.check.Observation;
import meridian.registry.write.Command;

/** A node with the real failure detector and check runner, and their default settings. */
final class SimulatedNode implements CheckEnvironment {
    static final Duration DEAD_AFTER = Duration.ofSeconds(10);

    private static final Duration PING_INTERVAL = Duration.ofMillis(500);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(4);
    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(5);

    final CheckRunner runner;

    private final NodeId id;
    private final World world;
    private final List<SimulatedNode> cluster;
    private final FailureDetector detector;
    private final Map<NodeId, HeartbeatHistory> heartbeats = new TreeMap<>();
    private final Map<NodeId, Duration> lastPing = new HashMap<>();
    private Duration pausedUntil = Duration.ZERO;

    SimulatedNode(NodeId id, World world, List<SimulatedNode> cluster) {
        this.id = id;
        this.world = world;
        this.cluster = cluster;
        this.detector = new FailureDetector(id, DEAD_AFTER, world.simulation.ticker());
        this.runner = new CheckRunner(this);
        world.onChange(check -> runner.changed(List.of(check.ref())));
        schedule(world.simulation.fork().between(Duration.ZERO, PING_INTERVAL), this::poll);
    }

    Site site() {
        return new Site(id, "eu", Site.NO_ZONE);
    }

    void pause(Duration length) {
        pausedUntil = world.simulation.now().plus(length);
    }

    /** Whether it is paused, or was within this time. */
    boolean wasPaused(Duration within) {
        return pausedUntil.isPositive() && pausedUntil.plus(within).compareTo(world.simulation.now()) > 0;
    }

    boolean declaresDead(SimulatedNode other) {
        return world.bug == Bug.NO_MAJORITY ? detector.isOverdue(other.id) : detector.isDead(other.id);
    }

    private void poll() {
        long now = ticker().nanos();
        Set<NodeId> members = cluster.stream().map(SimulatedNode::self).collect(Collectors.toSet());
        detector.poll(members, members, links());
        cluster.stream().filter(other -> other != this).forEach(other -> {
            send(other, () -> other.pinged(id));
            call(other.id, RPC_TIMEOUT, peer -> CompletableFuture.completedFuture(peer.detector.view(peer.links())))
                    .thenAccept(view -> detector.receive(other.id, view, now));
        });
        schedule(FailureDetector.POLL_INTERVAL, this::poll);
    }

    private void pinged(NodeId from) {
        HeartbeatHistory history = heartbeats.computeIfAbsent(from, _ -> new HeartbeatHistory(PING_INTERVAL, ticker()));
        Duration last = lastPing.put(from, world.simulation.now());
        if (last == null || world.simulation.now().minus(last).compareTo(SILENCE_MAX) > 0) {
            history.connected();
        } else {
            history.heartbeat();
        }
    }

    private List<LinkStatus> links() {
        return heartbeats.entrySet().stream()
                .map(each -> new LinkStatus(
                        each.getKey(),
                        new Address("peer", 1),
                        true,
                        false,
                        false,
                        each.getValue().phi(),
                        LinkShape.NONE,
                        Optional.of(Duration.ZERO),
                        0,
                        0,
                        0,
                        0))
                .toList();
    }

    private void send(SimulatedNode to, Runnable handler) {
        world.network.send(id, to.id, () -> to.run(handler));
    }

    private <T> CompletableFuture<T> call(
            NodeId to, Duration timeout, Function<SimulatedNode, CompletableFuture<T>> handler) {
        SimulatedNode peer =
                cluster.stream().filter(each -> each.id.equals(to)).findFirst().orElseThrow();
        CompletableFuture<T> response = new CompletableFuture<>();
        send(peer, () -> handler.apply(peer).thenAccept(result -> peer.send(this, () -> response.complete(result))));
        schedule(timeout, () -> response.cancel(false));
        return response;
    }

    /** After a pause, timeouts and responses are handled in any order. */
    private void run(Runnable task) {
        if (wasPaused(Duration.ZERO)) {
            schedule(pausedUntil.minus(world.simulation.now()), task);
        } else {
            task.run();
        }
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        world.simulation.after(delay, () -> run(task));
    }

    @Override
    public NodeId self() {
        return id;
    }

    @Override
    public Ticker ticker() {
        return world.simulation.ticker();
    }

    @Override
    public Catalog catalog() {
        return world.catalog();
    }

    @Override
    public List<ClusterMember> members() {
        List<LinkStatus> links = links();
        return cluster.stream()
                .filter(each -> !declaresDead(each))
                .map(each -> new ClusterMember(
                        each.site(),
                        world.bug == Bug.NO_TAKEOVER ? ClusterMember.Liveness.ALIVE : detector.liveness(each.id, links),
                        false,
                        Optional.empty()))
                .toList();
    }

    @Override
    public boolean isLeader() {
        return cluster.getFirst() == this;
    }

    @Override
    public CompletableFuture<Observation> probe(Check check) {
        CompletableFuture<Observation> result = new CompletableFuture<>();
        boolean dead = world.dead.contains(check.serviceId());
        if (!world.network.isBroken(id, LossyNetwork.INSTANCES)
                && !(dead && check.serviceId().startsWith("SILENT"))) {
            schedule(
                    dead ? world.network.connectTime() : world.network.requestTime(),
                    () -> result.complete(Observation.of(dead ? Health.CRITICAL : Health.PASSING, "responded")));
        }
        schedule(check.definition().timeout(), () -> result.complete(Observation.unreachable("timed out")));
        return result;
    }

    @Override
    public CompletableFuture<Observation> observe(NodeId observer, Check check, Duration timeout) {
        return call(
                observer,
                timeout,
                peer -> world.bug == Bug.BLIND_CONFIRMATION
                        ? CompletableFuture.completedFuture(Observation.unreachable(""))
                        : peer.runner.observe(check));
    }

    @Override
    public CompletableFuture<Long> remainingTtl(NodeId via, TtlQuery query, Duration timeout) {
        return call(via, timeout, peer -> peer.runner.remainingTtl(query));
    }

    @Override
    public CompletableFuture<?> write(Command command) {
        return call(
                cluster.getFirst().id,
                RPC_TIMEOUT,
                _ -> CompletableFuture.runAsync(() -> world.commit(command), Runnable::run));
    }
}
