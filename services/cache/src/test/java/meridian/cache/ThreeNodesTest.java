package meridian.cache;

import static meridian.testcluster.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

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
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ThreeNodesTest {
    @AutoClose
    private final CacheNodes nodes = CacheNodes.start("", "local", "local", "local");

    private final ClusterCommands commands = nodes.commands();

    @Test
    void any_node_answers() {
        try (RespClient first = nodes.client(0);
                RespClient last = nodes.client(2)) {
            assertThat(first.ask("set", "shared", "v")).isEqualTo("+OK");
            assertThat(last.ask("get", "shared")).isEqualTo("$v");
            last.send("blpop", "list", "0");
            assertThat(first.ask("rpush", "list", "x")).isEqualTo(":1");
            assertThat(last.read()).isEqualTo(List.of("$list", "$x"));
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
    void a_replica_takes_over_when_the_primary_stops() {
        assertThat(nodes.ask(0, "set", "replicated", "v")).isEqualTo("+OK");
        await(":2", () -> nodes.ask(0, "wait", "2", "1000"));
        String status = commands.done("status --output json");
        int primary = IntStream.range(0, 3)
                .filter(node -> status.lines()
                        .anyMatch(line -> line.contains(nodes.port(node) + ": ") && line.contains("owner")))
                .findFirst()
                .orElseThrow();

        nodes.cluster().stop(primary);

        try {
            assertThat(nodes.ask((primary + 1) % 3, "get", "replicated")).isEqualTo("$v");
        } finally {
            nodes.cluster().start();
            await(":2", () -> nodes.ask(primary, "wait", "2", "1000"));
        }
    }

    @Test
    void a_user_has_only_the_permissions_of_its_roles() {
        nodes.ask(0, "set", "k", "v");
        commands.enableAccessControl("readwrite cart: --prefix --on cache");
        try (RespClient client = nodes.client(1)) {
            await("-NOAUTH Authentication required.", () -> client.ask("get", "k"));
            assertThat(client.ask("auth", "anna", "wrong").toString()).startsWith("-WRONGPASS");
            assertThat(client.ask("auth", "anna", "secret")).isEqualTo("+OK");
            assertThat(client.ask("set", "cart:1", "x")).isEqualTo("+OK");
            assertThat(client.ask("get", "k").toString()).startsWith("-NOPERM");
            assertThat(client.ask("eval", "return redis.call('get', 'k')", "0").toString())
                    .startsWith("-NOPERM");
            client.ask("rpush", "cart:list", "k");
            assertThat(client.ask("sort", "cart:list", "alpha", "get", "*").toString())
                    .startsWith("-NOPERM");
            assertThat(client.ask("sort", "cart:list", "alpha", "store", "k").toString())
                    .startsWith("-NOPERM");
            assertThat(client.ask("flushall").toString()).startsWith("-NOPERM");
            assertThat(client.ask("auth", "root", "secret")).isEqualTo("+OK");
            assertThat(client.ask("get", "k")).isEqualTo("$v");
        } finally {
            commands.disableAccessControl();
        }
        for (int node : List.of(0, 1, 2)) {
            await("$v", () -> nodes.ask(node, "get", "k"));
        }
    }
}
