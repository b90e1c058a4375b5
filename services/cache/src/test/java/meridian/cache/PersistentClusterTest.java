package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import meridian.cache.cli.RespClient;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.MemoryBackup;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A persistent cache on three nodes. */
@Tag("node")
@Timeout(240)
class PersistentClusterTest {
    private static CacheNodes start(String settings) {
        CacheNodes nodes = CacheNodes.start(settings, "local", "local", "local");
        awaitReady(nodes, 0, 1, 2);
        return nodes;
    }

    private static void awaitReady(CacheNodes nodes, int... which) {
        IntStream.of(which).forEach(node -> nodes.awaitStatus(node, "\"state\":\"ready\""));
    }

    private static int primary(CacheNodes nodes) {
        return await(
                        "a primary",
                        () -> IntStream.range(0, 3)
                                .filter(node -> nodes.status(node).contains(": primary"))
                                .findFirst(),
                        OptionalInt::isPresent)
                .orElseThrow();
    }

    private static void fill(CacheNodes nodes) {
        IntStream.range(0, 50)
                .forEach(i ->
                        assertThat(nodes.request(i % 3, "set", "k" + i, "v")).isEqualTo("+OK"));
    }

    private static void change(CacheNodes nodes, int node, String from, String to) throws IOException {
        Path file = nodes.cluster().configFile(node);
        Files.writeString(file, Files.readString(file).replaceFirst("(persistence\\W+)" + from, "$1" + to));
    }

    @Test
    void the_copies_are_compared_on_a_schedule() {
        try (TestCluster cluster = TestCluster.ofSize(3)
                .with(ClusterCommands.REQUIRED)
                .with(new CacheComponent())
                .settings("{spaces: {verify-every: 1s}, cache: {persistence: always}}")
                .start()) {
            new ClusterCommands(cluster).until("status", "replica, .*; verified 20");
        }
    }

    @Test
    void a_primary_without_a_majority_replies_to_no_client() {
        try (CacheNodes nodes = start("persistence: always")) {
            int primary = primary(nodes);
            try (RespClient writer = nodes.client(primary);
                    RespClient blocked = nodes.client(primary)) {
                writer.request("set", "k", "v");
                assertThat(writer.request("waitaof", "1", "2", "0")).isEqualTo(List.of(":1", ":2"));
                assertThat(writer.request("wait", "2", "0")).isEqualTo(":2");
                blocked.send("blpop", "jobs", "0");
                await(
                        "the client to block",
                        () -> writer.request("info").toString(),
                        info -> info.contains("blocked_clients:1"));

                nodes.cluster().cut(primary);
                writer.send("eval", "return redis.call('rpush', 'jobs', 'a', 'b')", "0");

                assertThatThrownBy(writer::read).isInstanceOf(UncheckedIOException.class);
                assertThatThrownBy(blocked::read).isInstanceOf(UncheckedIOException.class);
                nodes.awaitStatus(primary, "\"healthy\":false");
            }
        }
    }

    @Test
    @Tag("long")
    void keys_survive_a_failover_and_a_restart_of_all_nodes_with_another_fsync_policy() throws IOException {
        try (CacheNodes nodes = start("persistence: always")) {
            fill(nodes);
            int first = primary(nodes);
            nodes.cluster().stop(first);
            assertThat(nodes.request((first + 1) % 3, "set", "later", "v")).isEqualTo("+OK");

            nodes.cluster().stop();
            change(nodes, (first + 1) % 3, "always", "everysec");
            change(nodes, (first + 2) % 3, "always", "everysec");
            nodes.cluster().start();

            assertThat(nodes.request(first, "dbsize")).isEqualTo(":51");
            assertThat(nodes.request(first, "config", "get", "appendfsync")).contains("everysec");
            awaitReady(nodes, 0, 1, 2);
        }
    }

    @Test
    @Tag("long")
    void shards_move_to_a_new_member_and_survive_a_restart_of_all_nodes() throws Exception {
        try (CacheNodes nodes = start("persistence: always, shards: 4")) {
            fill(nodes);

            int added = nodes.cluster().add();
            nodes.awaitStatus(added, "primary of 1 of 4");
            nodes.cluster().remove(0, () -> nodes.commands().done("member remove n1"));
            nodes.cluster().stop();
            nodes.cluster().start();

            assertThat(nodes.request(added, "dbsize")).isEqualTo(":50");
            awaitReady(nodes, 1, 2, added);
        }
    }

    @Test
    @Tag("long")
    void a_replica_backs_up_and_restores() throws Exception {
        try (CacheNodes nodes = start("persistence: always")) {
            fill(nodes);
            int primary = primary(nodes);
            NodeContext replica = nodes.cluster().node((primary + 1) % 3);
            MemoryBackup backup = new MemoryBackup("cache").take(replica);
            BackupSource source = replica.report().backupSources().stream()
                    .filter(each -> each.kind().equals("cache"))
                    .findFirst()
                    .orElseThrow();
            assertThat(source.exists("keys")).isTrue();
            nodes.request(0, "flushall");
            assertThat(source.exists("keys")).isFalse();

            backup.restore(replica, "keys", "keys");

            nodes.cluster().stop(primary);
            assertThat(nodes.request((primary + 1) % 3, "dbsize")).isEqualTo(":50");
        }
    }

    @Test
    @Tag("long")
    void a_persistent_node_among_others_says_why_it_does_not_serve() throws IOException {
        try (CacheNodes nodes = CacheNodes.start("persistence: none", "local", "local", "local")) {
            fill(nodes);
            nodes.cluster().stop(2);
            change(nodes, 2, "none", "always");
            nodes.cluster().start();

            nodes.awaitStatus(2, "\"healthy\":false.*(same cache.persistence|majority of its copies)");
        }
    }
}
