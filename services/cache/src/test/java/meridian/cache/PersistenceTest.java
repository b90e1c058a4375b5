package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.cache.cli.RespClient;
import meridian.cache.engine.Persistence;
import meridian.cache.persistence.PersistentCache;
import meridian.component.NodeContext;
import meridian.component.PendingRestore;
import meridian.testcluster.ClusterBuilder;
import meridian.testcluster.MemoryBackup;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A persistent cache on one node. */
@Tag("node")
@Timeout(120)
class PersistenceTest {
    private static final String MARKER = "plaintext-marker";

    private static ClusterBuilder builder(String settings) {
        return TestCluster.ofSize(1).with(new CacheComponent()).settings("cache: {" + settings + "}");
    }

    private static CacheNodes start(String settings) {
        return new CacheNodes(builder(settings).start());
    }

    @Test
    void the_append_only_file_is_encrypted_and_survives_a_restart() {
        try (CacheNodes nodes =
                new CacheNodes(builder("persistence: everysec").encrypted().start())) {
            nodes.request(0, "set", MARKER, MARKER, "pxat", "9000000000000");
            assertThat(nodes.request(0, "bgrewriteaof")).startsWith("+Background");
            await(
                    "the rewrite",
                    () -> nodes.request(0, "info", "persistence"),
                    info -> info.contains("aof_rewrites:1"));
            nodes.request(0, "append", MARKER, MARKER);

            nodes.cluster().stop();
            assertThat(nodes.cluster().filesContaining(MARKER)).isEmpty();
            nodes.cluster().start();

            assertThat(nodes.request(0, "get", MARKER)).isEqualTo("$" + MARKER + MARKER);
            assertThat(nodes.request(0, "pexpiretime", MARKER)).isEqualTo(":9000000000000");
        }
    }

    @Test
    @Tag("long")
    void the_snapshot_of_a_warm_start_is_encrypted() {
        try (CacheNodes nodes =
                new CacheNodes(builder("warm-start: 10m").encrypted().start())) {
            nodes.request(0, "set", MARKER, MARKER);

            nodes.cluster().stop();
            assertThat(nodes.cluster().filesContaining(MARKER)).isEmpty();
            nodes.cluster().start();

            assertThat(nodes.request(0, "get", MARKER)).isEqualTo("$" + MARKER);
        }
    }

    @Test
    @Tag("long")
    void a_corrupt_file_is_reported_until_it_is_deleted() throws IOException {
        try (CacheNodes nodes = start("persistence: always")) {
            nodes.request(0, "set", "k", MARKER);
            nodes.cluster().stop();
            Path file = nodes.cluster()
                    .home()
                    .resolve(nodes.cluster().filesContaining(MARKER).getFirst());
            Files.writeString(
                    file,
                    Files.readString(file, StandardCharsets.ISO_8859_1).replace("marker", "market"),
                    StandardCharsets.ISO_8859_1);
            nodes.cluster().start();
            nodes.awaitStatus(0, "\"healthy\":false.*is corrupt");

            nodes.cluster().stop();
            Files.delete(file);
            nodes.cluster().start();
            assertThat(nodes.request(0, "dbsize")).isEqualTo(":0");
            nodes.awaitStatus(0, "may have lost acknowledged writes");
        }
    }

    @Test
    void a_setting_that_would_ignore_the_files_is_refused(@TempDir Path folder) throws IOException {
        Files.createFile(folder.resolve("shard-0-of-1.aof"));

        assertThatThrownBy(() -> PersistentCache.requireMatchingFiles(Machine.disk(), folder, Persistence.Mode.NONE, 1))
                .hasMessageContaining("cache.persistence is none");
        assertThatThrownBy(
                        () -> PersistentCache.requireMatchingFiles(Machine.disk(), folder, Persistence.Mode.ALWAYS, 2))
                .hasMessageContaining("cache.shards is 2");
    }

    @Test
    void commands_report_the_persistence_of_all_shards() {
        try (CacheNodes nodes = start("persistence: everysec, shards: 2, eviction: allkeys-lru")) {
            nodes.request(0, "mset", "a", "1", "b", "2");

            assertThat(nodes.request(0, "waitaof", "1", "0", "0")).isEqualTo("[:1, :0]");
            assertThat(nodes.request(0, "waitaof", "1", "1", "10")).isEqualTo("[:1, :0]");
            assertThat(nodes.request(0, "config", "get", "append*", "*policy"))
                    .isEqualTo("[$appendfsync, $everysec, $appendonly, $yes, $maxmemory-policy, $allkeys-lru]");
            assertThat(nodes.request(0, "info", "persistence")).contains("aof_enabled:1", "aof_last_write_status:ok");
        }
    }

    @Test
    void sort_stores_a_set_in_an_order_that_a_replay_repeats() {
        try (CacheServer server = Caches.frozen(1);
                RespClient client = new RespClient(server.address().port())) {
            client.request("sadd set p o n m l k j i h g f e d c b a".split(" "));

            client.request("sort set by nosort limit 0 3 store list".split(" "));

            assertThat(client.request("lrange", "list", "0", "-1")).isEqualTo(List.of("$a", "$b", "$c"));
        }
    }

    @Test
    void commands_report_that_there_is_no_persistence() {
        try (CacheServer server = Caches.frozen(1);
                RespClient client = new RespClient(server.address().port())) {
            assertThat(client.request("waitaof", "1", "0", "0").toString()).contains("appendonly is disabled");
            assertThat(client.request("waitaof", "0", "1", "10")).isEqualTo(List.of(":0", ":0"));
            assertThat(client.request("bgrewriteaof").toString()).contains("set cache.persistence");
        }
    }

    @Test
    void full_memory_evicts_nothing_and_refuses_whole_scripts_and_transactions() {
        try (CacheNodes nodes = start("persistence: always, memory: 1MiB");
                RespClient client = nodes.client(0)) {
            String fill = "for i = 1, 200 do redis.call('set', i, string.rep('x', 10000)) end return 1";
            assertThat(client.request("eval", fill, "0")).isEqualTo(":1");

            assertThat(client.request("eval", fill, "0").toString()).startsWith("-OOM");
            client.request("multi");
            client.request("del", "1");
            assertThat(client.request("set", "k", "v").toString()).startsWith("-OOM");
            assertThat(client.request("exec").toString()).startsWith("-EXECABORT");
            assertThat(client.request("dbsize")).isEqualTo(":200");
            assertThat(nodes.status(0)).contains("The cache is full").doesNotContain("may have lost");
        }
    }

    @Test
    void scripts_and_transactions_that_have_begun_exceed_the_memory_only_a_little() {
        try (CacheNodes nodes = start("persistence: always, memory: 1MiB");
                RespClient client = nodes.client(0)) {
            String grow = "redis.call('del', 'none') return redis.call('set', ARGV[1], string.rep('x', 1000000))";
            Object reply = "";
            for (int i = 0; i < 20; i++) {
                reply = client.request("eval", grow, "0", "k" + i);
            }
            assertThat(reply).asString().contains("the cache is full; its writes were rolled back");
            assertThat(client.request("dbsize")).asString().matches(":[45]");

            client.request("flushall");
            client.request("multi");
            for (int i = 0; i < 20; i++) {
                client.request("setrange", "k" + i, "400000", "x");
            }
            assertThat(((List<?>) client.request("exec")).getLast()).asString().startsWith("-OOM");
            assertThat(client.request("dbsize")).asString().matches(":1[1-4]");
            assertThat(client.request("eval", "return redis.call('del', 'k0')", "0"))
                    .isEqualTo(":1");
        }
    }

    @Test
    @Tag("long")
    void a_full_disk_refuses_all_writes_but_deletes() {
        try (CacheNodes nodes = start("persistence: always")) {
            nodes.request(0, "set", "k", "v");

            nodes.cluster().setFreeDisk(0, 0.09);

            nodes.awaitStatus(0, "\"healthy\":false.*is full");
            assertThat(nodes.request(0, "set", "k", "w")).startsWith("-MISCONF The disk of n1 is full");
            assertThat(nodes.request(0, "del", "k")).isEqualTo(":1");
        }
    }

    @Test
    @Tag("long")
    void a_backup_is_restored_into_other_shards_while_clients_get_loading() throws Exception {
        List<Bytes> before = new ArrayList<>();
        MemoryBackup backup = new MemoryBackup("cache").onRecord(record -> before.add(Bytes.wrap(record)));
        try (CacheNodes nodes = start("persistence: always")) {
            nodes.request(
                    0,
                    "eval",
                    "for i = 1, 300 do redis.call('sadd', 's', i); redis.call('hset', 'h', i, i); redis.call('zadd', 'z', i, i); redis.call('xadd', i, '*', 'f', i) end",
                    "0");
            nodes.request(0, "set", "large", "x".repeat(3 << 20), "pxat", "9000000000000");
            nodes.request(0, "copy", "s", "s", "db", "3");
            backup.take(nodes.cluster().node(0));
        }
        try (CacheNodes nodes = start("persistence: everysec, shards: 3")) {
            Machine.disk().replace(nodes.cluster().dataFolder(0).resolve(PendingRestore.FILE), new byte[0]);
            nodes.cluster().restart(0);
            NodeContext node = nodes.cluster().node(0);

            backup.restore(node, "keys", "keys");
            backup.restore(node, "keys", "keys");
            assertThat(nodes.request(0, "scard", "s")).startsWith("-LOADING");
            assertThat(nodes.request(0, "info")).contains("loading:1");
            node.restore().finish();

            assertThat(nodes.request(0, "pexpiretime", "large")).isEqualTo(":9000000000000");
            assertThat(nodes.request(0, "zscore", "z", "17")).isEqualTo("$17");
            List<Bytes> after = new ArrayList<>();
            new MemoryBackup("cache")
                    .onRecord(record -> after.add(Bytes.wrap(record)))
                    .take(node);
            assertThat(after).hasSize(306).isEqualTo(before);
        }
    }
}
