package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import java.util.List;
import java.util.stream.IntStream;
import meridian.cache.cli.RespClient;
import meridian.terminal.ClusterCommands;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** One shard with a primary and two replicas. */
@Tag("node")
@Tag("smoke")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ThreeNodesTest {
    @AutoClose
    private final CacheNodes nodes = CacheNodes.start("", "local", "local", "local");

    private final ClusterCommands commands = nodes.commands();

    @Test
    void any_node_serves_requests() {
        try (RespClient first = nodes.client(0);
                RespClient last = nodes.client(2)) {
            assertThat(first.request("set", "shared", "v")).isEqualTo("+OK");
            assertThat(last.request("get", "shared")).isEqualTo("$v");
            last.send("blpop", "list", "0");
            assertThat(first.request("rpush", "list", "x")).isEqualTo(":1");
            assertThat(last.read()).isEqualTo(List.of("$list", "$x"));
        }
    }

    @Test
    @Tag("long")
    void functions_survive_a_restart_of_all_nodes() {
        assertThat(nodes.request(
                        1,
                        "function",
                        "load",
                        "replace",
                        "#!lua name=lib\nredis.register_function('one', function() return 1 end)"))
                .isEqualTo("$lib");
        IntStream.range(0, 3).forEach(nodes.cluster()::stop);
        nodes.cluster().start();
        await(":1", () -> nodes.request(2, "fcall", "one", "0"));
        await(":2", () -> nodes.request(0, "wait", "2", "1000"));
    }

    @Test
    void a_sentinel_client_finds_the_primary() {
        nodes.request(0, "set", "found", "v");
        RedisURI uri = RedisURI.Builder.sentinel("127.0.0.1", nodes.port(1), "mymaster")
                .build();
        try (RedisClient client = RedisClient.create(uri);
                StatefulRedisConnection<String, String> connection = client.connect()) {
            assertThat(connection.sync().get("found")).isEqualTo("v");
        }
    }

    @Test
    void commands_read_and_write() {
        commands.pipe("", "cache", "set", "größe", "42 µm", "--seconds", "100");
        assertThat(commands.done("cache get größe")).isEqualToIgnoringNewLines("42 µm");
        commands.done("cache set long " + "x".repeat(5000));
        assertThat(commands.done("cache scan l*")).isEqualToIgnoringNewLines("long");
        assertThat(commands.done("cache top --count 1")).containsPattern("long +5\\d\\d\\d");
        assertThat(commands.done("cache hot --output json")).contains("größe", "uses");
        commands.done("cache del größe long");
    }

    @Test
    void a_malformed_import_url_is_not_printed() {
        assertThat(nodes.commands().fails("cache import redis://:hunter^2@127.0.0.1"))
                .doesNotContain("hunter")
                .contains("Expected a URL");
    }

    @Test
    void a_replica_takes_over_when_the_primary_stops() {
        assertThat(nodes.request(0, "set", "replicated", "v")).isEqualTo("+OK");
        await(":2", () -> nodes.request(0, "wait", "2", "1000"));
        String status = commands.done("status --output json");
        int primary = IntStream.range(0, 3)
                .filter(node -> status.lines()
                        .anyMatch(line -> line.contains(nodes.port(node) + ": ") && line.contains("primary")))
                .findFirst()
                .orElseThrow();

        nodes.cluster().stop(primary);

        try {
            assertThat(nodes.request((primary + 1) % 3, "get", "replicated")).isEqualTo("$v");
        } finally {
            nodes.cluster().start();
            await(":2", () -> nodes.request(primary, "wait", "2", "1000"));
        }
    }

    @Test
    void a_user_has_only_the_permissions_of_its_roles() {
        nodes.request(0, "set", "k", "v");
        commands.enableAccessControl("readwrite cart: --prefix --on cache");
        try (RespClient client = nodes.client(1)) {
            await("-NOAUTH Authentication required.", () -> client.request("get", "k"));
            assertThat(client.request("auth", "anna", "wrong").toString()).startsWith("-WRONGPASS");
            assertThat(client.request("auth", "anna", "secret")).isEqualTo("+OK");
            assertThat(client.request("set", "cart:1", "x")).isEqualTo("+OK");
            assertThat(client.request("get", "k").toString()).startsWith("-NOPERM");
            assertThat(client.request("eval", "return redis.call('get', 'k')", "0")
                            .toString())
                    .startsWith("-NOPERM");
            client.request("rpush", "cart:list", "k");
            assertThat(client.request("sort", "cart:list", "alpha", "get", "*").toString())
                    .startsWith("-NOPERM");
            assertThat(client.request("sort", "cart:list", "alpha", "store", "k")
                            .toString())
                    .startsWith("-NOPERM");
            assertThat(client.request("flushall").toString()).startsWith("-NOPERM");
            assertThat(client.request("auth", "root", "secret")).isEqualTo("+OK");
            assertThat(client.request("get", "k")).isEqualTo("$v");
        } finally {
            commands.disableAccessControl();
        }
        for (int node : List.of(0, 1, 2)) {
            await("$v", () -> nodes.request(node, "get", "k"));
        }
    }
}
