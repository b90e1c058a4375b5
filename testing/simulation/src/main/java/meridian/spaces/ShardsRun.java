package meridian.spaces;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.protocol.CreateSpaceRequest;
import meridian.raft.Replicator;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.WatchEvent;
import meridian.store.Watcher;
import meridian.store.apply.ShardState;
import meridian.store.state.View;
import meridian.testkit.Faults;
import meridian.testkit.Scenario;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;

/**
 * One run: {@link ShardClients} use a sharded space together with an unsharded one, while shards split, merge and move, nodes crash, and one
 * region after another fails.
 */
final class ShardsRun implements Scenario.Run {
    private static final int CLIENTS = 8;
    private static final int WATCHERS = 2;
    private static final int FAULTS = 4;
    private static final Duration PHASE = Duration.ofSeconds(4);
    private static final Duration WITHIN = Duration.ofMinutes(3);

    /** A transaction takes many messages, and each lost one costs a timeout. */
    private static final Faults LOSSY =
            new Faults(Duration.ofMillis(10), Duration.ofMillis(40), 0.002, 0.003, 0.05, Duration.ofSeconds(3), 0.005);

    private final Simulation simulation;
    private final SeededRandomness randomness;
    private final RegionsWorld world;
    private final ShardClients clients;
    private boolean active = true;

    ShardsRun(long seed, Path folder, UnaryOperator<Replicator> mistake) {
        this.simulation = new Simulation(seed);
        this.randomness = simulation.fork();
        this.world = new RegionsWorld(simulation, folder, mistake);
        this.clients = new ShardClients(simulation);
    }

    @Override
    public Simulation simulation() {
        return simulation;
    }

    @Override
    public Scenario.Traffic traffic() {
        return clients.traffic();
    }

    @Override
    public void play() {
        world.peace();
        create(CreateSpaceRequest.newBuilder().setName(ShardClients.UNSHARDED).setCopies(3));
        create(CreateSpaceRequest.newBuilder()
                .setName(ShardClients.SHARDED)
                .setSharded(true)
                .addAllSplitKeys(Stream.of("account/2", "list/1", "list/3")
                        .map(ByteString::copyFromUtf8)
                        .toList()));
        List<ShardWatch> watches = Stream.generate(() -> new ShardWatch(simulation, world))
                .limit(WATCHERS)
                .toList();
        world.faults(LOSSY);
        for (int client = 0; client < CLIENTS; client++) {
            repeat(Duration.ofMillis(150), node -> clients.act(store(node), inOneShard(node)));
        }
        repeat(Duration.ofSeconds(3), this::operate);
        for (int fault = 0; fault < FAULTS; fault++) {
            simulation.runFor(PHASE);
            world.harmRegion();
            simulation.runFor(PHASE);
            world.mend();
            simulation.runFor(PHASE);
            crashOne();
        }
        world.peace();
        active = false;
        simulation.runFor(StoreConfig.DEFAULT.requests().timeout().multipliedBy(2));
        await(this::leftover);
        for (NodeId node : world.nodes()) {
            CompletableFuture<Boolean> read = clients.readAll(store(node));
            await(() -> Optional.of(node + " does not serve all keys").filter(_ -> !read.getNow(false)));
        }
        // A further merge may have begun meanwhile.
        await(this::leftover);
        List<WatchEvent> history = history();
        clients.require(history);
        for (ShardWatch watch : watches) {
            await(() -> Optional.of("a watch does not finish")
                    .filter(_ -> watch.revision() < history.getLast().revision()));
            watch.require(history);
        }
    }

    private void create(CreateSpaceRequest.Builder request) {
        NodeId node = world.nodes().getFirst();
        await(() -> {
            world.changes(node)
                    .orElseThrow()
                    .create(request.setSurvive("region").build(), world.receivedBy(node));
            return world.nodes().stream()
                    .filter(each -> world.served(each, request.getName()).isEmpty())
                    .findFirst()
                    .map(each -> each + " lacks the space");
        });
    }

    private void await(Supplier<Optional<String>> obstacle) {
        Duration end = simulation.now().plus(WITHIN);
        for (Optional<String> found = obstacle.get(); found.isPresent(); found = obstacle.get()) {
            if (simulation.now().compareTo(end) > 0) {
                throw new AssertionError("no progress: " + found.get());
            }
            simulation.runFor(Duration.ofMillis(500));
        }
    }

    private Store store(NodeId node) {
        return world.served(node, ShardClients.SHARDED).orElseThrow().store().as(Caller.ANONYMOUS);
    }

    private Predicate<KeyRange> inOneShard(NodeId node) {
        SimulatedNode router = world.node(node).orElseThrow();
        return range -> {
            Catalogue known = router.context.first().catalogue();
            return known.groupsOf(known.space(ShardClients.SHARDED).orElseThrow()).stream()
                    .anyMatch(group -> range.intersect(group.range()).equals(range));
        };
    }

    /** On any node. An action that takes long continues beside the next one. */
    private void repeat(Duration pauseMax, Function<NodeId, CompletableFuture<?>> action) {
        simulation.after(randomness.between(Duration.ofMillis(1), pauseMax), () -> {
            if (!active) {
                return;
            }
            NodeId node = randomness.pick(world.nodes());
            CompletableFuture<Boolean> over = new CompletableFuture<>();
            over.thenRun(() -> repeat(pauseMax, action));
            CompletableFuture<?> running =
                    world.served(node, ShardClients.SHARDED).isPresent()
                            ? action.apply(node)
                            : CompletableFuture.completedFuture(true);
            running.whenComplete((_, _) -> simulation.after(Duration.ZERO, () -> {
                running.join();
                over.complete(true);
            }));
            simulation.after(PHASE, () -> over.complete(true));
        });
    }

    private CompletableFuture<?> operate(NodeId node) {
        Bytes key = Bytes.utf8(randomness.pick(randomness.chance(0.5) ? ShardClients.ACCOUNTS : ShardClients.LISTS));
        SimulatedNode operator = world.node(node).orElseThrow();
        return switch (randomness.nextInt(11)) {
            case 0 ->
                operator.context
                        .changes()
                        .setHome(
                                ShardClients.SHARDED,
                                key,
                                randomness.pick(RegionsWorld.REGIONS),
                                world.receivedBy(node));
            case 1 -> {
                world.lost.clear();
                world.draining.clear();
                // The only node of its region could not be drained.
                yield CompletableFuture.completedFuture(
                        (randomness.chance(0.5) || node.name().equals("n3") ? world.lost : world.draining).add(node));
            }
            case 2, 3, 4 ->
                operator.context
                        .changes()
                        .unsplit(
                                ShardClients.SHARDED,
                                randomness
                                        .pick(operator.context
                                                .first()
                                                .catalogue()
                                                .assigned())
                                        .range()
                                        .start());
            default ->
                operator.placement.split(ShardClients.SHARDED, key).thenAccept(reply -> {
                    if (reply instanceof Reply.Done<Boolean>) {
                        simulation.fault("shard split");
                    }
                });
        };
    }

    /** With the transactions that it coordinates. */
    private void crashOne() {
        world.crash(randomness.pick(world.nodes()));
        world.mend();
    }

    private Catalogue catalogue() {
        return world.changes(world.nodes().getFirst()).orElseThrow().first().catalogue();
    }

    private Optional<String> leftover() {
        Catalogue catalogue = catalogue();
        for (Group group : catalogue.assigned()) {
            if (!catalogue.isSettled(group)
                    || group.voters().size() != 3
                    || !world.group(group.number()).group().isConverged()) {
                return Optional.of("not settled: " + group);
            }
        }
        for (NodeId node : world.nodes()) {
            List<Integer> wanted = catalogue.assigned().stream()
                    .filter(group -> group.voters().contains(node))
                    .map(Group::number)
                    .toList();
            if (!List.copyOf(world.folders(node).incarnations().keySet()).equals(wanted)) {
                return Optional.of(node + " has " + world.folders(node) + " instead of " + wanted);
            }
            for (int number : wanted) {
                ShardState shard =
                        world.group(number).at(node).orElseThrow().machine().shard();
                if (shard.sealed()
                        || shard.locks().size()
                                        + shard.claims().size()
                                        + shard.decisions().size()
                                > 0) {
                    return Optional.of("left behind in group " + number + ": " + shard);
                }
            }
        }
        return Optional.empty();
    }

    /** All changes, read from the replicas themselves. Each key must be in one shard, and the same on all its replicas. */
    private List<WatchEvent> history() {
        List<WatchEvent> all = new ArrayList<>();
        Bytes covered = Bytes.EMPTY;
        for (Group group :
                catalogue().groupsOf(catalogue().space(ShardClients.SHARDED).orElseThrow())) {
            Set<List<WatchEvent>> copies = new HashSet<>();
            for (NodeId node : group.voters()) {
                try (View view = world.group(group.number())
                        .at(node)
                        .orElseThrow()
                        .machine()
                        .view()) {
                    Invariant.check(
                            view.shard()
                                    .range()
                                    .equals(Optional.of(
                                            new KeyRange(covered, group.range().end()))),
                            "a gap or an overlap at %s",
                            group);
                    copies.add(((Reply.Done<Watcher.Batch>) view.changes(1, group.range(), false, Integer.MAX_VALUE))
                            .value()
                            .events());
                }
            }
            Invariant.check(copies.size() == 1, "replicas differ in %s", group);
            copies.forEach(all::addAll);
            covered = group.range().end();
        }
        Invariant.check(covered.isEmpty(), "no shard has the keys from %s", covered);
        all.sort(ShardWatch.IN_ORDER);
        return all;
    }

    @Override
    public void close() {
        world.close();
    }
}
