package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cli.local.ClusterPlan;
import meridian.spaces.OpenSpaces;
import meridian.spaces.Spaces;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.ClusterBuilder;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Shards together with commands, access control and backups. {@code ShardsTest} in core/spaces tests the shards themselves. */
@Tag("node")
@Timeout(300)
class ShardCommandsTest {
    private static ClusterBuilder nodes(int count) {
        return TestCluster.ofSize(count).with(ClusterCommands.REQUIRED);
    }

    private static Store store(TestCluster cluster, int node, String space) {
        OpenSpaces spaces = new OpenSpaces(cluster.node(node));
        return await(space, () -> spaces.find(space), Optional::isPresent)
                .orElseThrow()
                .as(Caller.ANONYMOUS);
    }

    private static long put(Store store, Bytes value, String... keys) {
        List<Operation> puts = Stream.of(keys)
                .<Operation>map(key -> Operation.Put.of(Bytes.utf8(key), value))
                .toList();
        return StoreReplies.await(store.transact(new Transaction(List.of(), puts, List.of())))
                .header()
                .revision();
    }

    private static Result.Read all(Store store) {
        return StoreReplies.await(store.read(RangeQuery.of(KeyRange.ALL))).value();
    }

    /** Returns the revisions. */
    private static List<Long> writeDuring(Runnable action, Store store, String... keys) {
        CompletableFuture<?> running = CompletableFuture.runAsync(action, Thread::startVirtualThread);
        List<Long> written = new ArrayList<>();
        for (; !running.isDone(); LockSupport.parkNanos(Duration.ofMillis(5).toNanos())) {
            written.add(put(store, Bytes.utf8("v" + written.size()), keys));
        }
        running.join();
        return written;
    }

    @Test
    void compact_reaches_the_newest_revision_of_any_shard() {
        try (TestCluster cluster = nodes(1).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("space create bank --sharded --split-at m");
            Store bank = store(cluster, 0, "bank");
            put(bank, Bytes.EMPTY, "x");
            long newest = put(bank, Bytes.EMPTY, "a");

            assertThat(Long.parseLong(commands.done("compact --space bank").replaceAll("\\D", "")))
                    .isGreaterThanOrEqualTo(newest);
        }
    }

    @Test
    void commands_split_and_move_shards_and_show_their_bounds_only_to_root() {
        try (TestCluster cluster =
                TestCluster.inRegions("eu", "us").with(ClusterCommands.REQUIRED).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("space create bank --sharded --survive none --copies 1 --home eu");
            put(store(cluster, 1, "bank"), Bytes.EMPTY, "eu/ann", "us/bob");
            commands.done("space split bank");
            assertThat(commands.done("space move bank --shard-of us/ --home us"))
                    .containsPattern("(?s)\\[\\.\\.\\., u\\) .* eu +n1 .*\\[u, \\.\\.\\.\\) .* us +n2 ");
            assertThat(commands.done("space move bank --home us")).containsPattern("bank +us ");
            assertThat(commands.fails("space move bank --home mars")).contains("no node is in mars");
            assertThat(commands.fails("space split bank --at u")).contains("already starts at this key");
            assertThat(commands.fails("lock audit --space bank -- true")).contains("a sharded space has no leases");
            commands.enableAccessControl("read eu/ann --on space:bank");
            assertThat(commands.done("space show bank --user anna"))
                    .contains("hidden")
                    .doesNotContain("[u");
            assertThat(commands.fails("space split bank --user anna")).contains("Permission denied");
            assertThat(commands.fails("kv get us/bob --space bank --user anna")).contains("permission denied");
            commands.done("kv get eu/ann --space bank --user anna");
        }
    }

    @Test
    @Tag("long")
    void a_member_hands_its_only_copies_over_before_it_is_removed() {
        try (TestCluster cluster = nodes(3).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("space create events --sharded --survive none --copies 1 --split-at b --split-at c");
            put(store(cluster, 0, "events"), Bytes.EMPTY, "a", "b", "c");
            await(
                    List.of("n1", "n2", "n3"),
                    () -> cluster.node(0).services().use(Spaces.class).survey().join().spaces().get(1).shards().stream()
                            .filter(shard -> shard.activity().isEmpty())
                            .map(shard -> shard.group().leader())
                            .sorted()
                            .toList());

            cluster.remove(2, () -> commands.done("member remove n3"));

            assertThat(all(store(cluster, 0, "events")).keyValues()).hasSize(3);
        }
    }

    @Test
    @Tag("long")
    void the_quota_of_all_shards_together_and_the_disk_reserve_stop_puts() {
        try (TestCluster cluster = nodes(1).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("space create events --sharded --survive none --copies 1 --split-at m --quota-mib 1");
            Store store = store(cluster, 0, "events");
            put(store, Bytes.wrap(new byte[600_000]), "a", "z");

            commands.until("kv put k v --space events", "space exceeded");
            commands.until("doctor", "quota is exhausted in events");
            commands.until("doctor", "space show events");
            commands.done("kv del z --space events");
            StoreReplies.await(store.compact(StoreReplies.await(store.read(RangeQuery.of(KeyRange.ALL)))
                    .header()
                    .revision()));

            commands.until("kv put k v --space events", "OK");
            cluster.setFreeDisk(0, 0.09);
            commands.until("kv put k v --space events", "space exceeded");
        }
    }

    @Test
    @Tag("long")
    void keys_stay_locked_while_their_anchor_is_unreachable_and_status_says_so() {
        try (TestCluster cluster = TestCluster.inRegions("eu", "us", "ap")
                .with(ClusterCommands.REQUIRED)
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.until("region list", "(?s)ap +1 of 1.*eu +1 of 1.*us +1 of 1");
            commands.done("space create bank --sharded --survive none --copies 1 --home eu");
            commands.done("space create far --survive none --copies 1 --home us");
            Store store = store(cluster, 0, "bank");
            put(store, Bytes.utf8("old"), "a", "meridian/space/far/a");
            // The decision is sent, but does not arrive in time.
            cluster.delay(1, Duration.ofSeconds(3));
            CompletableFuture.runAsync(
                    () -> put(store, Bytes.utf8("new"), "a", "meridian/space/far/a"), Thread::startVirtualThread);
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            cluster.cut(1);

            commands.until("status", "keys stay locked in bank");
            commands.done("kv put other v --space bank");
            cluster.heal(1);

            assertThat(commands.done("kv get a --space bank")).isEqualTo(commands.done("kv get a --space far"));
        }
    }

    @Test
    @Tag("long")
    void a_backup_has_each_transaction_in_all_spaces_or_in_none(@TempDir Path home) {
        Path repository = home.resolve("backups");
        List<Long> written;
        try (TestCluster cluster = TestCluster.ofSize(3)
                .with(Components.ALL)
                .settings("backup: {to: {url: \"%s\"}, every: 0s}".formatted(repository))
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("space create bank --sharded --survive none --copies 1 --split-at b --split-at c");
            commands.done("space create log --survive none --copies 1");
            commands.done("kv put k kept --space log");
            Store store = store(cluster, 0, "bank");
            String[] keys = {"a", "b", "c", "meridian/space/default/d"};
            put(store, Bytes.EMPTY, keys);
            written = writeDuring(() -> commands.done("backup now"), store, keys);
        }
        ClusterCommands commands = new ClusterCommands(home, Components.ALL);
        commands.done(
                "backup restore " + repository + " --nodes 2 --base-port " + FreePorts.take(ClusterPlan.PORT_SPAN));
        try (TestCluster cluster = TestCluster.open(home, Components.ALL)) {
            commands.done("status --wait 60");
            long revision =
                    all(store(cluster, 1, "default")).keyValues().getFirst().modRevision();

            assertThat(revision).isLessThan(written.getLast());
            assertThat(all(store(cluster, 1, "bank")).keyValues())
                    .extracting(KeyValue::modRevision)
                    .containsExactly(revision, revision, revision);
            assertThat(commands.done("kv get k --space log")).contains("kept");
            commands.done("space split bank --at bb");
        }
    }
}
