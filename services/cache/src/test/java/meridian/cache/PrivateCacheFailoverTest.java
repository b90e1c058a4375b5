package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Machine;
import meridian.cache.cli.RespClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Access control is off, so only the name in the login selects the cache. */
@Tag("node")
@Timeout(180)
class PrivateCacheFailoverTest {
    /** Returns an empty reply if the connection is closed, as it is during a failover. */
    private static Object request(CacheNodes nodes, int node, String... command) {
        try (RespClient client = nodes.client(node)) {
            assertThat(client.request("auth", "app-shop", RedisProtocol.NO_PASSWORD))
                    .isEqualTo("+OK");
            return client.request(command);
        } catch (UncheckedIOException _) {
            return "";
        }
    }

    @Test
    void a_persistent_one_keeps_its_keys_through_the_loss_of_each_node_and_a_restart_of_all() {
        try (CacheNodes nodes = CacheNodes.start("persistence: always", "local", "local", "local")) {
            nodes.commands().done("cache private create shop");
            await("+OK", () -> request(nodes, 0, "set", "job", "1"));

            for (int node = 0; node < 3; node++) {
                int survivor = (node + 1) % 3;
                nodes.cluster().kill(node);
                await("$1", () -> request(nodes, survivor, "get", "job"));
                nodes.cluster().start();
                nodes.commands().done("status --wait 60");
            }
            nodes.cluster().stop();
            nodes.cluster().start();

            await("$1", () -> request(nodes, 1, "get", "job"));
            assertThat(nodes.request(1, "exists", "job")).isEqualTo(":0");
        }
    }

    @Test
    void a_deleted_one_leaves_no_values_in_the_files() {
        try (CacheNodes nodes = CacheNodes.start("persistence: always", "local")) {
            nodes.commands().done("cache private create shop");
            await("+OK", () -> request(nodes, 0, "set", "card", "q7zk3vx9w2jh"));
            Path folder = nodes.cluster().dataFolder(0).resolve("cache-shop");
            assertThat(contents(folder)).contains("q7zk3vx9w2jh");

            nodes.commands().done("cache private delete shop --yes");

            await(false, () -> contents(folder).contains("q7zk3vx9w2jh"));
        }
    }

    private static String contents(Path folder) {
        return new String(Machine.disk().read(folder.resolve("shard-0-of-1.aof")), StandardCharsets.ISO_8859_1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shards: 3", "regions: local"})
    void it_is_one_keyspace_however_the_shared_cache_is_divided(String settings) {
        try (CacheNodes nodes = CacheNodes.start(settings, "eu", "us")) {
            nodes.commands().done("cache private create shop");

            await("+OK", () -> request(nodes, 0, "mset", "a", "1", "b", "2"));

            await(":1", () -> request(nodes, 1, "renamenx", "a", "c"));
            assertThat(request(nodes, 0, "mget", "b", "c")).isEqualTo(List.of("$2", "$1"));
        }
    }
}
