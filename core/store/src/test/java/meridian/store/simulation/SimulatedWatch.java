package meridian.store.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.store.KeyValue;
import meridian.store.StoreError;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.testkit.SeededRandomness;
import meridian.testkit.check.WatchChecker;
import org.jspecify.annotations.Nullable;

/** Watches a range for the whole run: when its node crashes, it resumes on another one after the last event. */
final class SimulatedWatch implements StoreWorld.CrashListener {
    private static final Duration PAUSE_MAX = Duration.ofMillis(150);

    private final StoreWorld world;
    private final SeededRandomness randomness;
    private final WatchQuery template;
    private final List<Part> parts = new ArrayList<>();

    /** As in etcd, a node no longer has the previous values of the revision at which it is compacted. */
    private final Set<Long> withoutPrevious = new HashSet<>();

    private @Nullable Watcher watcher;
    private @Nullable NodeId node;
    private long turn;
    private boolean polling;

    SimulatedWatch(StoreWorld world, WatchQuery template) {
        this.world = world;
        this.randomness = world.simulation().fork();
        this.template = template;
        world.onCrash(this);
    }

    /** The events received between two breaks that the store announced. */
    private record Part(long start, List<WatchChecker.Batch<WatchEvent>> batches) {
        long upTo() {
            return batches.stream().mapToLong(WatchChecker.Batch::upTo).reduce(start - 1, Math::max);
        }
    }

    void begin() {
        long mine = ++turn;
        world.simulation().after(randomness.between(Duration.ZERO, PAUSE_MAX), () -> {
            if (mine == turn) {
                world.anyNode(randomness).ifPresentOrElse(this::watchAt, this::begin);
            }
        });
    }

    private void watchAt(NodeId chosen) {
        long start =
                parts.isEmpty() ? template.startRevision() : parts.getLast().upTo() + 1;
        long mine = turn;
        node = chosen;
        polling = false;
        WatchQuery query = new WatchQuery(
                template.range(), start, template.withPuts(), template.withDeletes(), template.withPrevious());
        Watcher opened = world.store(chosen).orElseThrow().watch(query, _ -> ready(mine));
        watcher = opened;
        if (parts.isEmpty()) {
            parts.add(new Part(start == 0 ? opened.createdRevision() + 1 : start, new ArrayList<>()));
        }
        world.simulation().note("watch " + template.range() + " at " + chosen + " from " + start);
        ready(mine);
    }

    private void ready(long mine) {
        if (mine == turn && !polling) {
            polling = true;
            world.simulation().after(randomness.between(Duration.ZERO, PAUSE_MAX), () -> {
                if (node != null) {
                    world.group().whenAwake(node, () -> poll(mine));
                }
            });
        }
    }

    private void poll(long mine) {
        Watcher current = watcher;
        if (mine != turn || current == null) {
            return;
        }
        polling = false;
        Watcher.Batch batch = current.poll((int) randomness.between(1, 600));
        world.simulation().note("watch " + template.range() + " at " + node + " tells " + batch);
        long compacted =
                world.store(Objects.requireNonNull(node)).orElseThrow().status().compactedRevision();
        List<WatchEvent> oldest =
                batch.events().stream().filter(it -> it.revision() == compacted).toList();
        if (!oldest.isEmpty() && oldest.stream().allMatch(it -> it.previous().isEmpty())) {
            withoutPrevious.add(compacted);
        }
        parts.getLast()
                .batches()
                .add(new WatchChecker.Batch<>(
                        batch.events().stream().map(SimulatedWatch::plain).toList(), batch.revision()));
        Optional<StoreError> ending = current.ending();
        if (ending.isPresent()) {
            restart(ending.get());
        } else if (!batch.events().isEmpty()) {
            ready(mine);
        }
    }

    private void restart(StoreError ending) {
        switch (ending) {
            case StoreError.Compacted(long revision) -> parts.add(new Part(revision, new ArrayList<>()));
            case StoreError other -> throw new AssertionError("a watch ended: " + other);
        }
        begin();
    }

    /** Occasionally a watch switches nodes on its own. */
    void move() {
        Watcher current = watcher;
        if (current != null) {
            current.close();
            begin();
        }
    }

    @Override
    public void crashed(NodeId gone) {
        if (gone.equals(node)) {
            begin();
        }
    }

    /** Whether it has received every matching event. */
    boolean isUpToDate(GroundTruth truth) {
        List<WatchEvent> wanted = wanted(truth);
        return wanted.isEmpty() || hasReached(wanted.getLast().revision());
    }

    boolean hasReached(long revision) {
        return !parts.isEmpty() && parts.getLast().upTo() >= revision;
    }

    /** Polls without having been notified. */
    void poll() {
        ready(turn);
    }

    /** Throws unless it received exactly the expected events. */
    void check(GroundTruth truth) {
        WatchChecker<WatchEvent> checker = new WatchChecker<>(WatchEvent::revision, wanted(truth));
        for (Part part : parts) {
            checker.require(part.start, part.batches);
        }
    }

    private List<WatchEvent> wanted(GroundTruth truth) {
        return truth.events().stream()
                .filter(it -> template.range().contains(it.keyValue().key()))
                .filter(it -> it.kind() == WatchEvent.Kind.PUT ? template.withPuts() : template.withDeletes())
                .map(it -> template.withPrevious() && !withoutPrevious.contains(it.revision())
                        ? it
                        : new WatchEvent(it.kind(), it.keyValue(), Optional.empty()))
                .map(SimulatedWatch::plain)
                .toList();
    }

    /** For a deletion only key and revision are valid. */
    private static WatchEvent plain(WatchEvent event) {
        KeyValue it = event.keyValue();
        return event.kind() == WatchEvent.Kind.PUT
                ? event
                : new WatchEvent(
                        event.kind(), new KeyValue(it.key(), Bytes.EMPTY, 0, it.modRevision(), 0, 0), event.previous());
    }
}
