package meridian.registry;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import meridian.server.Json;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replays {@code consul-transcript.txt}, whose responses are Consul's. The comparison ignores empty fields, IDs, indexes,
 * and the texts of errors. A line with {@code but} is Meridian's response where it differs on purpose: it reports the type
 * of every check, and never resets a LockIndex. To extend the file, add requests and take the responses from
 * {@code target/consul-transcript.txt}, which the second test writes.
 */
class DifferentialTest {
    private static final Path TRANSCRIPT = Path.of("src/test/resources/consul-transcript.txt");
    private static final Set<String> IGNORED = Set.of(
            "CreateIndex",
            "ModifyIndex",
            "ContentHash",
            "Index",
            "LastContact",
            "KnownLeader",
            "ConsistencyLevel",
            "lan_ipv4",
            "wan_ipv4",
            "zone");

    @Test
    @Tag("node")
    void the_registry_responds_as_consul_did() throws IOException {
        try (TestCluster cluster =
                TestCluster.ofSize(1).with(new RegistryComponent()).start()) {

            assertThat(replay(new Consul(cluster, 0), "meridian"))
                    .hasContent(Files.readString(TRANSCRIPT).replaceAll(".*\n    but ", "    "));
        }
    }

    @Test
    @Tag("conformance")
    void consul_responds_as_recorded() throws IOException, InterruptedException {
        if (System.getenv("CI") == null) {
            assumeThat(new ProcessBuilder("sh", "-c", "command -v consul")
                            .start()
                            .waitFor())
                    .as("consul is on the path")
                    .isZero();
        }
        int port = FreePorts.take(3);
        Process agent = new ProcessBuilder(
                        "consul",
                        "agent",
                        "-dev",
                        "-node=n1",
                        "-datacenter=local",
                        "-hcl=disable_update_check=true",
                        "-hcl=ports {http=%d, server=%d, serf_lan=%d, serf_wan=-1, dns=-1, grpc=-1}"
                                .formatted(port, port + 1, port + 2))
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target/consul.log").toFile())
                .start();
        try {
            Consul consul = new Consul(port, "");
            await(
                    true,
                    () -> consul.start("GET", "health/service/consul", "")
                            .handle((response, _) ->
                                    response != null && response.body().contains("lan_ipv4"))
                            .join());
            assertThat(replay(consul, "consul"))
                    .hasContent(Files.readString(TRANSCRIPT).replaceAll("    but .*\n", ""));
        } finally {
            agent.destroy();
        }
    }

    /** {@code $ID} is the last created ID, and {@code $INDEX} the last ModifyIndex in a response. */
    private static Path replay(Consul server, String name) throws IOException {
        List<String> transcript = new ArrayList<>();
        String id = "";
        String index = "";
        for (String line : Files.readAllLines(TRANSCRIPT).stream()
                .filter(each -> !each.startsWith(" "))
                .toList()) {
            String[] request =
                    (line + "  ").replace("$ID", id).replace("$INDEX", index).split("  ", 2);
            String[] target = request[0].split(" ", 2);
            HttpResponse<String> response = server.send(target[0], target[1], request[1].strip());
            String body = response.statusCode() == 200 ? response.body() : "";
            if (response.headers().allValues("Content-Type").contains("application/json")) {
                JsonNode json = Consul.parse(response.body());
                id = json.size() == 1 ? json.path("ID").asText(id) : id;
                index = json.findPath("ModifyIndex").asText(index);
                body = normalized(json)
                        .toString()
                        .replaceAll("[0-9a-f-]{36}", "ID")
                        .replace('"', '\'');
            }
            transcript.addAll(List.of(line, ("    " + response.statusCode() + " " + body).stripTrailing()));
        }
        return Files.write(Path.of("target", name + "-transcript.txt"), transcript);
    }

    private static JsonNode normalized(JsonNode json) {
        if (json.isArray()) {
            return Json.array()
                    .addAll(json.valueStream().map(DifferentialTest::normalized).toList());
        }
        Map<String, JsonNode> fields = new TreeMap<>();
        json.forEachEntry((name, value) -> fields.put(name, normalized(value)));
        fields.entrySet()
                .removeIf(field -> IGNORED.contains(field.getKey())
                        || (field.getValue().isEmpty()
                                && field.getValue().asText("").isEmpty()));
        return json.isObject() ? Json.object().setAll(fields) : json;
    }
}
