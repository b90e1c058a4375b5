package meridian.spaces;

import static meridian.spaces.TestSpaces.done;
import static meridian.spaces.TestSpaces.isSettledIn;
import static meridian.spaces.TestSpaces.put;
import static meridian.spaces.TestSpaces.writeDuring;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.component.ComponentStatus;
import meridian.protocol.CreateSpaceRequest;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.store.shard.GroupReport;
import meridian.testcluster.ClusterBuilder;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Shards on real nodes. */
@Tag("node")
@Timeout(300)
class ShardsTest {
    private static ClusterBuilder nodes(int count) {
        return TestCluster.ofSize(count).with(new SpacesComponent());
    }

    @Test
    void a_shard_splits_and_moves_without_a_failed_write_or_a_gap_in_a_watch() {
        try (TestCluster cluster =
                TestCluster.inRegions("eu", "us").with(new SpacesComponent()).start()) {
            TestSpaces spaces = new TestSpaces(cluster, 0);
            spaces.create(sharded("bank").setSurvive("none").setCopies(1).setHome("eu"));
            Store store = new TestSpaces(cluster, 1).store("bank");
            try (Watcher watcher = store.watch(new WatchQuery(KeyRange.ALL, 2, true, true, false), _ -> {})) {
                List<Long> written = writeDuring(
                        () -> {
                            split(spaces, "bank", Bytes.EMPTY);
                            spaces.awaitStatus(
                                    "bank",
                                    bank -> bank.shards().size() == 2
                                            && bank.shards().stream().noneMatch(SpaceStatus.Shard::splitting));
                            done(() -> spaces.api().setHome("bank", Bytes.utf8("us/"), "us"));
                            spaces.awaitStatus(
                                    "bank",
                                    bank -> isSettledIn(bank.shards().get(1).group(), "us"));
                        },
                        primed(store),
                        "eu/ann",
                        "us/bob");

                List<Long> seen = new ArrayList<>();
                await(
                        written.stream()
                                .flatMap(revision -> Stream.of(revision, revision))
                                .toList(),
                        () -> {
                            watcher.poll(1 << 20).events().forEach(event -> seen.add(event.revision()));
                            return seen.stream().skip(2).toList();
                        });
            }
            await(
                    List.of(1, 1),
                    () -> List.of(
                            replicas(cluster, 0).size(), replicas(cluster, 1).size()));
        }
    }

    private static CreateSpaceRequest.Builder sharded(String name) {
        return CreateSpaceRequest.newBuilder().setName(name).setSharded(true).setSurvive("zone");
    }

    private static void split(TestSpaces spaces, String name, Bytes key) {
        await("the split to be accepted", () -> spaces.api().split(name, key).join(), Reply.Done.class::isInstance);
    }

    private static Store primed(Store store) {
        put(store, Bytes.EMPTY, "eu/ann", "us/bob");
        return store;
    }

    private static List<String> replicas(TestCluster cluster, int node) {
        return Stream.ofNullable(
                        cluster.dataFolder(node).resolve("spaces").toFile().list())
                .flatMap(Stream::of)
                .toList();
    }

    private static List<SpaceStatus.Shard> shards(TestCluster cluster) {
        return cluster.node(0)
                .services()
                .use(Spaces.class)
                .survey()
                .join()
                .spaces()
                .get(1)
                .shards();
    }

    /** Returns the bytes that each node stores, once no shard is splitting or moving and they meet the condition. */
    private static Map<String, Long> awaitSettled(TestCluster cluster, Predicate<Map<String, Long>> condition) {
        return bytesByNode(await(
                "settled shards",
                () -> shards(cluster),
                shards -> shards.stream().allMatch(ShardsTest::isSettled) && condition.test(bytesByNode(shards))));
    }

    private static boolean isSettled(SpaceStatus.Shard shard) {
        return shard.activity().isEmpty()
                && shard.group().replicas().size() == shard.group().wanted().size()
                && shard.bytes() > 0;
    }

    private static Map<String, Long> bytesByNode(List<SpaceStatus.Shard> shards) {
        Map<String, Long> bytes = new TreeMap<>();
        shards.forEach(shard ->
                shard.group().replicas().forEach(replica -> bytes.merge(replica.node(), shard.bytes(), Long::sum)));
        return bytes;
    }

    @Test
    @Tag("long")
    void shards_split_by_size_spread_to_new_nodes_and_heal_without_a_command() {
        try (TestCluster cluster = nodes(3).settings(
                        "spaces: {replace-after: 5s, split-size: 1MiB}\ncluster: {dead-after: 2s}")
                .start()) {
            Store store = new TestSpaces(cluster, 0).create(sharded("events"));
            int keys = 600;
            IntStream.range(0, keys)
                    .forEach(i -> put(store, Bytes.wrap(new byte[10_000]), "%03d".formatted(i * 77 % keys)));
            long onThree = Collections.max(awaitSettled(
                            cluster, _ -> shards(cluster).stream().allMatch(shard -> shard.bytes() <= 1 << 20))
                    .values());

            IntStream.range(0, 3).forEach(_ -> cluster.add());
            Map<String, Long> onSix = awaitSettled(cluster, bytes -> Collections.max(bytes.values()) * 1.8 <= onThree);
            System.out.println("bytes per node: " + onThree + " on three nodes, then " + onSix);
            cluster.stop(1);
            awaitSettled(cluster, bytes -> !bytes.containsKey("n2"));
            assertThat(shards(cluster))
                    .allMatch(shard -> shard.group().replicas().size() == 3);
            assertThat(new TestSpaces(cluster, 5).all("events")).hasSize(keys);

            // It returns with replicas that their groups have removed.
            cluster.start();
            awaitSettled(cluster, bytes -> bytes.containsKey("n2"));
            await(
                    "only the wanted replicas",
                    () -> IntStream.range(0, 6)
                            .boxed()
                            .flatMap(node -> replicas(cluster, node).stream())
                            .toList(),
                    folders -> folders.size() == 3 * shards(cluster).size());
            assertThat(new TestSpaces(cluster, 1).all("events")).hasSize(keys);
        }
    }

    @Test
    @Tag("long")
    void an_initial_member_that_loses_its_replicas_during_a_split_gets_them_again() {
        try (TestCluster cluster = nodes(3).start()) {
            TestSpaces spaces = new TestSpaces(cluster, 0);
            primed(spaces.create(sharded("events")));
            split(spaces, "events", Bytes.utf8("m"));
            cluster.stop(2);
            Machine.disk().delete(cluster.dataFolder(2).resolve("spaces"));
            cluster.start();
            awaitSettled(cluster, _ -> shards(cluster).size() == 2);

            cluster.stop(0);

            assertThat(new TestSpaces(cluster, 2).all("events")).hasSize(2);
        }
    }

    @Test
    @Tag("long")
    void the_elections_of_many_groups_do_not_block_each_other() {
        try (TestCluster cluster = nodes(3).start()) {
            List<String> keys =
                    IntStream.range(10, 73).mapToObj(Integer::toString).toList();

            TestSpaces spaces = new TestSpaces(cluster, 0);
            Store store = spaces.create(sharded("events")
                    .addAllSplitKeys(keys.stream().map(ByteString::copyFromUtf8).toList()));

            await(
                    true,
                    () -> shards(cluster).stream()
                            .allMatch(shard -> shard.activity().isEmpty()));
            put(store, Bytes.EMPTY, keys.toArray(String[]::new));
            assertThat(spaces.api().create(sharded("more").build()).join())
                    .asString()
                    .contains("would exceed spaces.replicas-max");
        }
    }

    @Test
    void small_shards_merge_without_a_failed_write_except_at_a_key_that_the_user_has_chosen() {
        try (TestCluster cluster =
                nodes(2).settings("spaces: {merge-after: 1s}").start()) {
            TestSpaces spaces = new TestSpaces(cluster, 0);
            Store store = primed(spaces.create(
                    sharded("bank").setSurvive("none").setCopies(1).addSplitKeys(ByteString.copyFromUtf8("z"))));

            List<Long> written = writeDuring(
                    () -> {
                        split(spaces, "bank", Bytes.EMPTY);
                        // The shards 4 and 5 are the halves of shard 2.
                        await(
                                List.of(6, 3),
                                () -> shards(cluster).stream()
                                        .filter(shard -> shard.activity().isEmpty())
                                        .map(SpaceStatus.Shard::number)
                                        .toList());
                    },
                    store,
                    "eu/ann",
                    "us/bob");

            assertThat(spaces.all("bank"))
                    .extracting(KeyValue::version)
                    .containsExactly(written.size() + 1L, written.size() + 1L);
        }
    }

    @Test
    void the_history_of_deleted_keys_expires() {
        try (TestCluster cluster = nodes(1).settings("spaces: {history: 1s}").start()) {
            Store store = primed(new TestSpaces(cluster, 0)
                    .create(sharded("bank").setSurvive("none").setCopies(1)));

            long deleted = StoreReplies.await(store.transact(Transaction.of(new Operation.Delete(KeyRange.ALL, false))))
                    .header()
                    .revision();

            await(true, () -> store.status().compactedRevision() > deleted);
            await(0L, () -> shards(cluster).getFirst().bytes());
        }
    }

    @Test
    @Tag("long")
    void a_busy_shard_splits_among_the_keys_that_are_requested() {
        try (TestCluster cluster =
                nodes(3).settings("spaces: {split-requests: 100}").start()) {
            Store store = primed(new TestSpaces(cluster, 1).create(sharded("bank")));

            await(
                    "a split",
                    () -> {
                        readHotKeys(store);
                        return shards(cluster);
                    },
                    shards -> shards.size() > 1);

            assertThat(shards(cluster).get(1).start().toUtf8()).startsWith("hot/");
        }
    }

    @Test
    @Tag("long")
    void reads_do_not_split_a_shard_whose_writes_would_need_both_halves() {
        try (TestCluster cluster =
                nodes(3).settings("spaces: {split-requests: 100}").start()) {
            TestSpaces spaces = new TestSpaces(cluster, 1);
            Store spanned = spaces.create(sharded("spanned"));
            Store control = spaces.create(sharded("control"));
            IntStream.range(0, 100).forEach(_ -> put(spanned, Bytes.EMPTY, "a", "z"));

            // The other space gets a quarter of the load, so it would split later.
            await(
                    "a split of the other space",
                    () -> {
                        Stream.of(spanned, spanned, spanned, spanned, control).forEach(ShardsTest::readHotKeys);
                        return spaces.awaitStatus("control", _ -> true).shards();
                    },
                    shards -> shards.size() > 1);

            assertThat(spaces.awaitStatus("spanned", _ -> true).shards()).hasSize(1);
        }
    }

    private static void readHotKeys(Store store) {
        IntStream.range(0, 200)
                .forEach(i -> StoreReplies.await(store.read(RangeQuery.of(KeyRange.single(Bytes.utf8("hot/" + i))))));
    }

    @Test
    void the_status_stays_healthy_during_a_split() {
        try (TestCluster cluster = nodes(3).start()) {
            TestSpaces spaces = new TestSpaces(cluster, 0);
            primed(spaces.create(sharded("bank")));
            Supplier<ComponentStatus> status =
                    () -> ((RunningSpaces) spaces.api()).status().orElseThrow();
            await(ComponentStatus.State.READY, () -> status.get().state());

            split(spaces, "bank", Bytes.utf8("m"));

            Set<ComponentStatus> seen = new HashSet<>();
            await(
                    "two settled shards",
                    () -> {
                        seen.add(status.get());
                        return shards(cluster);
                    },
                    shards -> shards.size() == 2 && shards.stream().allMatch(ShardsTest::isSettled));
            assertThat(seen).allMatch(ComponentStatus::isHealthy);
        }
    }

    @Test
    @Tag("long")
    void the_status_stays_healthy_while_the_leadership_of_a_shard_moves() {
        try (TestCluster cluster = nodes(3).start()) {
            TestSpaces spaces = new TestSpaces(cluster, 0);
            primed(spaces.create(sharded("bank")));
            RunningSpaces running = (RunningSpaces) spaces.api();
            await(
                    ComponentStatus.State.READY,
                    () -> running.status().orElseThrow().state());
            Store shard = running.host.group(2).orElseThrow().store();

            Set<ComponentStatus> seen = new HashSet<>();
            for (String name : List.of("n1", "n2", "n3", "n1", "n3", "n2", "n1")) {
                NodeId target = new NodeId(name);
                await(Optional.of(target), () -> {
                    shard.transferLeadership(target).join();
                    seen.add(running.status().orElseThrow());
                    return running.host.health().leader(2).map(GroupReport::node);
                });
            }

            assertThat(seen).allMatch(ComponentStatus::isHealthy);
        }
    }
}
