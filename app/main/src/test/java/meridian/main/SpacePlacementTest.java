package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.component.HttpException;
import meridian.spaces.OpenSpaces;
import meridian.store.Operation;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Votes move between real nodes while clients write. */
@Tag("node")
@Timeout(180)
class SpacePlacementTest {
    @Test
    void a_space_moves_and_returns_without_a_failed_write_or_a_gap_in_a_watch() {
        moveThereAndBack("none", "eu", "us", "us");
    }

    @Test
    @Tag("long")
    void all_three_voters_move() {
        moveThereAndBack("zone", "eu", "eu", "eu", "us", "us", "us");
    }

    private static void moveThereAndBack(String survival, String... regions) {
        try (TestCluster cluster =
                TestCluster.inRegions(regions).with(ClusterCommands.REQUIRED).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("space create orders --home eu --survive " + survival);
            assertThat(commands.fails("space move orders --home mars")).contains("no node is in mars");
            Store store = new OpenSpaces(cluster.node(0)).find("orders").orElseThrow();
            try (Watcher watcher = store.watch(new WatchQuery(KeyRange.ALL, 0, true, true, false), _ -> {})) {
                CompletableFuture<?> moves = CompletableFuture.runAsync(
                        () -> Stream.of("us", "eu")
                                .forEach(home -> assertThat(commands.done("space move orders --home " + home))
                                        .containsPattern("orders +%s +\\w+ +n\\d %<s +%<s \\d  ".formatted(home))),
                        Thread::startVirtualThread);
                List<Long> written = new ArrayList<>();
                for (;
                        !moves.isDone();
                        LockSupport.parkNanos(Duration.ofMillis(10).toNanos())) {
                    written.add(HttpException.unless(
                                    store.transact(Transaction.of(Operation.Put.of(Bytes.utf8("k"), Bytes.EMPTY))))
                            .header()
                            .revision());
                }
                moves.join();
                List<Long> seen = new ArrayList<>();
                await(written, () -> {
                    watcher.poll(1 << 20).events().forEach(event -> seen.add(event.revision()));
                    return seen;
                });
            }
        }
    }

    @Test
    @Tag("long")
    void spaces_outlive_all_their_first_voters_without_a_command() {
        try (TestCluster cluster = TestCluster.ofSize(7)
                .with(ClusterCommands.REQUIRED)
                .settings("spaces: {replace-after: 3s}\ncluster: {dead-after: 2s}")
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            String last = " --endpoints 127.0.0.1:" + cluster.port(6, "client");
            List<String> spaces = List.of("raft", "paxos");
            for (String space : spaces) {
                commands.done("space create " + space + " --kind " + space);
                commands.done("kv put k first --space " + space);
            }
            for (int node = 0; node < 3; node++) {
                if (node == 2) {
                    cluster.cut(node);
                } else {
                    cluster.stop(node);
                }
                for (String space : spaces) {
                    commands.until(
                            "space show " + space + last,
                            "(?s)n" + (node + 1) + " +local +(learner|proposer) +no.*any node\\.\n");
                }
            }
            for (String space : spaces) {
                assertThat(commands.done("kv get k --space " + space + last)).contains("first");
                commands.done("kv put k second --space " + space + last);
            }

            cluster.heal(2);
            cluster.start();
            for (String space : spaces) {
                commands.until("space show " + space + last, "(?s)(n[123] +local +(learner|proposer) +yes.*){3}");
                IntStream.range(0, 3)
                        .forEach(node -> assertThat(commands.done("kv get k --space " + space
                                        + " --endpoints 127.0.0.1:" + cluster.port(node, "client")))
                                .contains("second"));
            }
        }
    }
}
