package meridian.cache.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.Verdict;
import meridian.cache.RandomCommands;
import meridian.cache.cluster.Contents;
import meridian.cache.engine.Persistence;
import meridian.cache.persistence.SimulatedShard.Node;
import meridian.testkit.Scenario;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import meridian.testkit.SimulatedDisk;
import meridian.testkit.Trial;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PersistentShardTest {
    @TempDir
    Path folder;

    private final SimulatedShard three = new SimulatedShard(1, Persistence.Mode.ALWAYS, "a", "b", "c");

    @Test
    void random_faults_lose_no_acknowledged_write() {
        Seeds.of(1).forEach(trial(CacheScenarios.CACHE)::run);
    }

    @Test
    void a_run_may_end_while_a_former_replica_is_being_told_to_delete_its_copy() {
        trial(CacheScenarios.CACHE).run(8_723_140_158_667_295_915L);
    }

    @Test
    @Tag("long")
    void many_random_faults_lose_no_acknowledged_write() {
        Seeds.of(100).forEach(trial(CacheScenarios.CACHE)::run);
    }

    @Test
    @Tag("long")
    void the_injected_bugs_are_found() {
        CacheScenarios.canaries().forEach(canary -> canary.require(trial(canary.scenario())));
    }

    private Trial trial(Scenario scenario) {
        return new Trial(scenario, folder, Path.of("target", "simulation"));
    }

    private Verdict compareDuringWrites(Node primary) {
        ShardChecksum.Request request =
                new ShardChecksum.Request(primary.shard.position().index(), three.now + 1000, 1 << 20);
        primary.request("incr", "counter");
        assertThat(primary.shard.requestChecksums(request)).hasSize(3);
        primary.request("incr", "counter");
        primary.request("spop", "set");
        three.settle();
        return Verdict.of(
                three.nodes.values().stream()
                        .collect(Collectors.toMap(
                                Node::self,
                                node -> node.shard
                                        .checksum(request.id())
                                        .orElseThrow()
                                        .resultNow()
                                        .value())),
                three.voters());
    }

    @ParameterizedTest
    @CsvSource({"a, b, a", "c, a, b"})
    void an_altered_copy_is_found_and_gets_a_full_sync(String altered, String nextPrimary, String replica) {
        Node primary = three.elect("a", "b", "c");
        List.of(
                        "set key right",
                        "sadd set a b c d",
                        "hset hash a b",
                        "zadd sorted 1 a",
                        "rpush list a b",
                        "xadd stream * a b")
                .forEach(command -> primary.request(command.split(" ", -1)));
        assertThat(compareDuringWrites(primary).differing()).isEmpty();

        three.node(altered)
                .cache
                .database(0)
                .replace(Bytes.utf8("key").array(), Bytes.utf8("wrong").array());
        assertThat(compareDuringWrites(primary).differing()).containsExactly(altered);

        three.node(altered).shard.discard();
        three.settle();
        assertThat(three.node(altered).shard.isServing()).isFalse();
        assertThat(compareDuringWrites(three.elect(nextPrimary, replica, "c")).agreeing())
                .hasSize(3);
    }

    @Test
    void a_deposed_primary_acknowledges_nothing() {
        Node old = three.elect("a", "b", "c");
        old.cut = true;
        three.assign("b", "a", "c");
        CompletableFuture<String> write = old.request("set", "k", "v");
        CompletableFuture<String> read = old.request("get", "k");
        three.settle();
        old.cut = false;
        three.elect("b", "a", "c");

        assertThat(write).isNotDone();
        assertThat(read).isNotDone();
        assertThat(Contents.of(old.cache)).isEmpty();
    }

    @Test
    void a_voter_that_lost_its_disk_does_not_elect_a_stale_copy() {
        three.elect("a", "b", "c");
        three.node("c").cut = true;
        CompletableFuture<String> write = three.node("a").request("set", "k", "v");
        three.settle();
        assertThat(write).isDone();

        three.node("a").cut = true;
        three.node("c").cut = false;
        three.loseDisk("b");
        three.assign("c", "b");
        three.settle();

        assertThat(three.node("c").shard.isServing()).isFalse();
        three.node("a").cut = false;
        three.elect("a", "b", "c");
        assertThat(Contents.of(three.node("b").cache)).containsOnlyKeys("0/k");
    }

    @Test
    void new_voters_are_stored_only_when_they_have_all_committed_writes() {
        Node host = three.node("a");
        Voters voters = new Voters(host, new Quorum(0, Set.of("a")));
        List<String> all = List.of("a", "b", "c");
        Assignment assignment = new Assignment("a", List.of("b", "c"), 3, all, all);
        ToLongFunction<String> lagging = node -> node.equals("a") ? 9 : 5;

        voters.poll(assignment, lagging, 7, _ -> {});
        three.run(100);
        assertThat(three.voters()).isEmpty();
        assertThat(voters.reached(lagging)).isEqualTo(5);

        voters.poll(assignment, _ -> 7, 7, _ -> {});
        three.run(100);
        assertThat(three.voters()).containsOnly("a", "b", "c");
    }

    @Test
    void a_replaced_copy_is_deleted() {
        SimulatedShard four = new SimulatedShard(1, Persistence.Mode.ALWAYS, "a", "b", "c", "d");
        four.elect("a", "b", "c");
        four.elect("a", "b");
        assertThat(four.node("c").disk.exists(SimulatedShard.FILE)).isTrue();

        four.elect("a", "b", "d");

        assertThat(four.voters()).containsOnly("a", "b", "d");
        assertThat(four.node("c").disk.exists(SimulatedShard.FILE)).isFalse();
    }

    @Test
    void a_corrupt_copy_is_not_elected_and_is_repaired() {
        three.elect("a", "b", "c").request("set", "k", "v");
        three.settle();
        three.node("a").disk.overwrite(SimulatedShard.FILE, 24, new byte[] {99});
        three.restart("a", three.node("a").disk);
        three.assign("a", "b", "c");
        three.settle();
        assertThat(three.node("a").shard.corruption()).isPresent();
        assertThat(three.node("a").shard.isBehind()).isTrue();

        three.elect("b", "a", "c");

        three.losePower("a");
        assertThat(Contents.of(three.node("a").cache)).containsOnlyKeys("0/k");
    }

    @Test
    void everysec_fsyncs_within_a_second() {
        SimulatedShard one = new SimulatedShard(1, Persistence.Mode.EVERYSEC, "a");
        assertThat(one.elect("a").request("set", "k", "v")).isDone();
        Supplier<Persistence.Fsynced> fsynced = one.node("a").shard.fsynced();
        one.run(100);
        assertThat(fsynced.get().local()).isZero();

        IntStream.range(0, PersistentShard.POLLS_PER_SECOND).forEach(_ -> one.poll());
        one.run(100);

        assertThat(fsynced.get().local()).isOne();
    }

    @Test
    void everysec_holds_replies_while_the_disk_stalls() {
        SimulatedShard one = new SimulatedShard(1, Persistence.Mode.EVERYSEC, "a");
        one.elect("a").request("set", "k", "v");
        IntStream.range(0, 6 * PersistentShard.POLLS_PER_SECOND).forEach(_ -> one.poll());

        CompletableFuture<String> write = one.node("a").request("set", "k", "w");

        assertThat(write).isNotDone();
        assertThat(one.node("a").shard.isWritableOn("a")).isFalse();
        one.settle();
        assertThat(write).isDone();
    }

    @Test
    void a_failed_fsync_stops_the_node_without_a_reply() {
        Node primary = three.elect("a", "b", "c");
        primary.disk.fail(SimulatedDisk.Action.FORCE, _ -> true, 1);

        CompletableFuture<String> write = primary.request("set", "k", "v");

        assertThatThrownBy(three::settle).hasMessageContaining("Failed to write");
        assertThat(write).isNotDone();
    }

    @Test
    void a_write_to_a_key_whose_last_field_expired_is_replayed() {
        Node primary = three.elect("a", "b", "c");
        primary.request("hsetex", "k", "px", "5", "fields", "1", "f", "v");
        three.now += 10;
        primary.request("hget", "k", "f");
        primary.request("rpush", "k", "job");
        three.settle();

        three.losePower("a");

        assertThat(three.elect("a", "b", "c").request("llen", "k")).isCompletedWithValue(":1");
    }

    @Test
    void the_file_is_rewritten_when_it_has_grown() {
        Node primary = three.elect("a", "b", "c");
        IntStream.range(0, 1000).forEach(_ -> primary.request("incr", "k"));
        three.settle();

        assertThat(three.nodes.values()).allMatch(node -> node.disk.size(SimulatedShard.FILE) < 200);
    }

    @Test
    void an_interrupted_full_sync_leaves_the_old_copy() {
        Node primary = three.elect("a", "b", "c");
        primary.request("set", "acknowledged", "v");
        three.settle();
        three.node("b").cut = true;
        three.node("c").cut = true;
        primary.request("set", "large", "x".repeat(3 << 20));
        three.settle();
        three.node("b").cut = false;
        three.poll();
        for (int i = 0;
                i < 100
                        && !three.node("b").cache.databases().stream()
                                .allMatch(each -> each.keys().size() == 0);
                i++) {
            three.run(1);
        }
        assertThat(Contents.of(three.node("b").cache)).isEmpty();

        primary.cut = true;
        three.node("c").cut = false;

        assertThat(Contents.of(three.elect("b", "c").cache)).containsOnlyKeys("0/acknowledged");
    }

    @Test
    @Tag("long")
    void rewrites_and_full_syncs_are_exact_while_commands_run() {
        Node primary = three.elect("a", "b", "c");
        RandomCommands commands = new RandomCommands(new SeededRandomness(11));
        for (int round = 0; round < 3; round++) {
            IntStream.range(0, 600).forEach(i -> primary.request("set", "filler" + i, "x".repeat(5000)));
            three.settle();
            three.loseDisk("c");
            primary.request("bgrewriteaof");
            for (int i = 0; i < 1500; i++) {
                primary.request(commands.next());
                primary.request("append", "filler" + i * 7 % 600, "y");
                if (i % 50 == 0) {
                    primary.request("swapdb", "0", "1");
                }
                if (i == 120 && round == 2) {
                    primary.request("flushall");
                }
                if (i % 4 == 0) {
                    three.poll();
                }
                three.run(4);
            }
            three.settle();

            Map<String, String> expected = Contents.of(primary.cache);
            for (Node node : three.nodes.values()) {
                assertThat(Contents.of(three.new Node("reader", node.disk.crashClone()).cache)
                                .equals(expected))
                        .as("the file of " + node.self())
                        .isTrue();
            }
        }
    }
}
