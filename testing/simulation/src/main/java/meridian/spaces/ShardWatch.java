package meridian.spaces;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;
import meridian.testkit.check.WatchChecker;

/** Watches all shards, and resumes on another node when its own crashes, as etcd's clients do. */
final class ShardWatch {

    static final Comparator<WatchEvent> IN_ORDER = Comparator.comparingLong(WatchEvent::revision)
            .thenComparing(event -> event.keyValue().key());

    private final Simulation simulation;
    private final SeededRandomness randomness;
    private final RegionsWorld world;
    private final List<WatchChecker.Batch<WatchEvent>> batches = new ArrayList<>();
    private long revision = 1;

    ShardWatch(Simulation simulation, RegionsWorld world) {
        this.simulation = simulation;
        this.randomness = simulation.fork();
        this.world = world;
        connect();
    }

    long revision() {
        return revision;
    }

    private void connect() {
        NodeId id = randomness.pick(world.nodes());
        world.served(id, ShardClients.SHARDED)
                .ifPresentOrElse(
                        served -> {
                            SimulatedNode node = world.node(id).orElseThrow();
                            served.store()
                                    .watch(
                                            new WatchQuery(KeyRange.ALL, revision + 1, true, true, false),
                                            watcher -> pollSoon(node, watcher));
                            awaitCrash(node);
                        },
                        () -> simulation.after(Duration.ofMillis(200), this::connect));
    }

    private void awaitCrash(SimulatedNode node) {
        simulation.after(
                Duration.ofMillis(200),
                world.node(node.id()).equals(Optional.of(node)) ? () -> awaitCrash(node) : this::connect);
    }

    private void pollSoon(SimulatedNode node, Watcher watcher) {
        node.threads.hub().execute(() -> {
            Watcher.Batch batch = watcher.poll(1 + randomness.nextInt(1000));
            batches.add(new WatchChecker.Batch<>(batch.events(), batch.revision()));
            revision = Math.max(revision, batch.revision());
            if (!batch.events().isEmpty()) {
                pollSoon(node, watcher);
            }
        });
    }

    void require(List<WatchEvent> history) {
        new WatchChecker<>(WatchEvent::revision, history).require(2, batches);
    }
}
