package meridian.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import meridian.testkit.SimulatedGroup;
import meridian.testkit.check.StalenessChecker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Bounded-staleness reads in a simulated group of five voters in three regions. Whole regions are partitioned, fully or
 * one way, or paused, and their clocks jump.
 */
class StalenessTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final RangeQuery QUERY = RangeQuery.of(KeyRange.single(KEY));
    private static final Duration MAX_AGE = Duration.ofSeconds(1);
    private static final int NODES = 5;
    private static final int REGIONS = 3;

    @TempDir
    Path folder;

    @Test
    void no_response_is_staler_than_its_reported_age() {
        Seeds.forEach(Seeds.of(5), seed -> {
            StalenessChecker checker = run(seed, store -> store.readRecent(QUERY, MAX_AGE));
            checker.require();
            assertThat(checker.reads()).anyMatch(read -> read.age().isPositive());
        });
    }

    @Test
    void a_linearizable_read_sees_all_acknowledged_writes() {
        Seeds.forEach(Seeds.of(2), seed -> {
            StalenessChecker checker = run(
                    seed,
                    store -> store.read(QUERY)
                            .thenApply(reply -> reply.map(read -> new Store.RecentRead(read, Duration.ZERO))));
            checker.require();
            assertThat(checker.reads()).isNotEmpty();
        });
    }

    @Test
    void a_node_that_falsely_claims_freshness_is_detected() {
        StalenessChecker checker = run(
                1,
                store -> store.read(QUERY.asSerializable())
                        .thenApply(reply -> reply.map(read -> new Store.RecentRead(read, MAX_AGE))));
        assertThatThrownBy(checker::require).hasMessageContaining("lacks revision");
    }

    private StalenessChecker run(long seed, Function<Store, CompletableFuture<Reply<Store.RecentRead>>> reading) {
        StalenessChecker checker = new StalenessChecker();
        SeededRandomness random = new SeededRandomness(seed);
        try (StoreGroup stores = new StoreGroup(folder.resolve("seed" + seed), NODES, StoreConfig.DEFAULT, seed)) {
            List<NodeId> nodes = stores.group().nodes();
            for (int step = 0; step < 1000; step++) {
                if (step % 100 == 50) {
                    harm(stores.group(), random);
                }
                NodeId node = random.pick(nodes);
                Duration begin = stores.now();
                stores.group().whenAwake(node, () -> {
                    reading.apply(stores.store(node)).thenAccept(reply -> {
                        if (reply instanceof Reply.Done<Store.RecentRead> done) {
                            long revision = done.value().read().keyValues().stream()
                                    .mapToLong(KeyValue::modRevision)
                                    .sum();
                            checker.read(new StalenessChecker.Read(
                                    node.name(), begin, revision, done.value().age(), MAX_AGE));
                        }
                    });
                    stores.store(node)
                            .transact(Transaction.of(Operation.Put.of(KEY, KEY)))
                            .thenAccept(reply -> {
                                if (reply instanceof Reply.Done<?> done) {
                                    checker.wrote(stores.now(), done.header().revision());
                                }
                            });
                });
                stores.pass(Duration.ofMillis(50));
            }
        }
        return checker;
    }

    private static void harm(SimulatedGroup group, SeededRandomness random) {
        group.nodes().forEach(group::heal);
        group.nodes().forEach(group::resume);
        List<NodeId> nodes = group.nodes();
        int region = random.nextInt(REGIONS);
        List<NodeId> inside = nodes.stream()
                .filter(node -> nodes.indexOf(node) % REGIONS == region)
                .toList();
        List<NodeId> outside =
                nodes.stream().filter(node -> !inside.contains(node)).toList();
        inside.forEach(node -> group.clock(node).jump(Duration.ofSeconds(random.nextInt(120) - 60L)));
        switch (random.nextInt(3)) {
            case 0 -> {
                cut(group, inside, outside);
                cut(group, outside, inside);
            }
            case 1 -> cut(group, outside, inside);
            default -> inside.forEach(group::pause);
        }
    }

    private static void cut(SimulatedGroup group, List<NodeId> senders, List<NodeId> receivers) {
        senders.forEach(from -> receivers.forEach(to -> group.cut(from, to)));
    }
}
