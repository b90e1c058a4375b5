package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.cache.cli.RespClient;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console's views of messages, cache keys and spaces. */
@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrowsingTest {
    @AutoClose
    private final TestCluster cluster =
            TestCluster.ofSize(1).with(Components.ALL).start();

    private final ClusterCommands commands = new ClusterCommands(cluster);

    private JsonNode get(String path, String... headers) throws IOException {
        return Json.read(
                Http.get(cluster.port(0, "metrics"), "/api/" + path, headers).body());
    }

    @Test
    void messages_are_paged_searched_and_followed() throws IOException {
        commands.done("kafka topic create events --partitions 3");
        List<String> sent = IntStream.range(0, 350)
                .mapToObj(n -> "Event" + n + ".".repeat(500))
                .toList();
        commands.pipe(String.join("\n", sent) + "\n", "kafka", "topic", "produce", "events");
        String url = "v1/topics/events/messages?";
        JsonNode newest = get(url);
        List<String> seen = new ArrayList<>(newest.findValuesAsText("value"));
        assertThat(seen).hasSize(100);
        for (JsonNode page = newest; !page.path("older").asText().isEmpty(); ) {
            page = get(url + "&before=" + page.path("older").asText());
            seen.addAll(page.findValuesAsText("value"));
        }
        assertThat(seen).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(get(url + "&search=event7.").findValuesAsText("value")).containsExactly(sent.get(7));

        commands.pipe("next\n", "kafka", "topic", "produce", "events");
        assertThat(get(url + "&after=" + newest.path("newer").asText()).findValuesAsText("value"))
                .containsExactly("next");
    }

    @Test
    void cache_keys_have_their_type_and_ttl() throws IOException {
        try (RespClient cache = new RespClient(cluster.port(0, "cache"))) {
            cache.request("SET", "cart:1", "x", "EX", "600");
            cache.request("HSET", "cart:2", "a", "b");
            cache.request("SET", "other", "x");
        }
        JsonNode page = get("cache/keys?match=cart:*");
        assertThat(page.findValuesAsText("type")).containsExactly("string", "hash");
        assertThat(page.at("/keys/0/ttl").asInt()).isBetween(1, 600_000);
        assertThat(page.at("/keys/1/ttl").asInt()).isNegative();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void keys_are_listed_in_every_space(String name) throws IOException {
        commands.done("space create --survive none " + name + " --kind " + name);
        Stream.of("a", "b").forEach(key -> commands.done("kv put " + key + " " + name + " --space " + name));
        JsonNode first = get("keys?limit=1&space=" + name);
        assertThat(first.findValuesAsText("key")).containsExactly("a");
        assertThat(get("keys?space=" + name + "&after=" + first.path("next").asText())
                        .findValuesAsText("key"))
                .containsExactly("b");
        assertThat(get("key/history?key=a&space=" + name).findValuesAsText("value"))
                .containsExactly(name);
    }

    @Test
    void a_user_sees_only_what_roles_grant() throws IOException {
        Stream.of(
                        "space create own --survive none",
                        "space create hidden --survive none",
                        "cache set own:1 x",
                        "cache set hidden:1 x")
                .forEach(commands::done);
        commands.enableAccessControl("read a/ --prefix --on space:own", "read own: --prefix --on cache");
        try {
            String[] anna = {
                "Authorization", commands.done("token create --user anna").strip()
            };
            assertThat(get("keys/spaces", anna).findValuesAsText("name")).containsExactly("own");
            assertThat(get("keys?space=own", anna).findValuesAsText("name")).containsExactly("a/");
            assertThat(get("cache/keys", anna).toString()).contains("own:1").doesNotContain("hidden");
            for (String path :
                    List.of("keys?space=hidden", "keys?space=absent", "key?space=own&key=b", "keys/watch?space=own")) {
                assertThat(get(path, anna).path("message").asText()).as(path).contains("do not allow");
            }
            assertThat(get("v1/topics/events/messages", anna).path("code").asText())
                    .isEqualTo("PERMISSION_DENIED");
        } finally {
            commands.disableAccessControl();
        }
    }
}
