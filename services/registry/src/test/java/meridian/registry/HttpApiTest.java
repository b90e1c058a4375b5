package meridian.registry;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.cluster.SystemState;
import meridian.testcluster.TestCluster;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the differential test cannot show: waiting, limits, bad input and restarts. */
@Tag("node")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpApiTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(new RegistryComponent())
            .settings("registry: {own-endpoints: true, blocking-queries-max: 5, memory: 8MiB}")
            .start();

    private final Consul consul = new Consul(cluster, 0);

    @BeforeAll
    void writesNothingBeforeItsFirstClient() {
        await(
                "idle",
                () -> cluster.node(0)
                        .report()
                        .status()
                        .at("/components/registry/state")
                        .asText());
        assertThat(new SystemState(cluster.node(0).group(), "registry").texts(""))
                .isEmpty();
        assertThat(new Dig(cluster, 0).answers("consul.service.consul", "SRV"))
                .containsExactly("1 1 " + consul.port() + " n1.node.local.consul.");
    }

    @Test
    void an_agent_lists_the_events_that_are_for_it_and_wakes_their_watchers() {
        consul.register("'Name':'api','Tags':['blue']");
        consul.put("event/fire/deploy", "first");
        CompletableFuture<HttpResponse<String>> watch = block("event/list?name=deploy");
        consul.put("event/fire/deploy?service=^api$&tag=blue", "second");
        assertThat(Consul.json(watch.join()).findValuesAsText("Payload")).containsExactly("Zmlyc3Q=", "c2Vjb25k");

        Stream.of("deploy?node=n2", "deploy?service=api&tag=green", "other")
                .forEach(path -> consul.put("event/fire/" + path, ""));
        assertThat(consul.get("event/list?name=deploy")).hasSize(2);
    }

    @Test
    void an_instance_is_watched_by_its_hash() {
        consul.register("'Name':'hashed','Port':1");
        String hash = consul.get("agent/service/hashed").path("ContentHash").asText();
        CompletableFuture<HttpResponse<String>> watch = consul.start("GET", "agent/service/hashed?hash=" + hash, "");
        consul.register("'Name':'hashed','Port':2");

        assertThat(Consul.json(watch.join()).path("Port").asInt()).isEqualTo(2);
    }

    @Test
    void typed_clients_find_what_they_require() {
        consul.put("catalog/register", "{'Node':'external','Address':'10.0.0.9'}");

        assertThat(consul.get("catalog/node/external")
                        .at("/Node/TaggedAddresses")
                        .isNull())
                .isTrue();
        assertThat(consul.get("agent/self").at("/Stats/consul/leader").asText()).isEqualTo("true");
        assertThat(consul.get("operator/raft/configuration")
                        .at("/Servers/0/Node")
                        .asText())
                .isEqualTo("n1");
        assertThat(consul.send("PUT", "kv/state", "x".repeat(1_400_000)).body()).contains("too large");
    }

    private CompletableFuture<HttpResponse<String>> block(String path) {
        return consul.start("GET", path + "&index=" + consul.header(path, "Index"), "");
    }

    private void awaitWaiting(int count) {
        await(
                true,
                () -> cluster.node(0)
                        .metrics()
                        .scrape()
                        .contains("meridian_registry_blocking_queries " + count + ".0"));
    }

    @Test
    void a_blocking_query_returns_for_its_own_service_only() {
        CompletableFuture<HttpResponse<String>> query = block("health/service/awaited?passing");
        awaitWaiting(1);
        consul.register("'Name':'awaited-not'");
        awaitWaiting(1);
        consul.register("'Name':'awaited'");
        assertThat(Consul.json(query.join())).hasSize(1);
        assertThat(query.join().headers().firstValueAsLong("X-Consul-Index").orElseThrow())
                .isBetween(2L, 1L << 53);
    }

    @Test
    void a_blocking_query_sees_a_deletion_below_its_prefix() {
        consul.put("kv/tree/a", "1");
        CompletableFuture<HttpResponse<String>> query = block("kv/tree/?recurse");
        awaitWaiting(1);
        consul.send("DELETE", "kv/tree/a", "");
        assertThat(query.join().statusCode()).isEqualTo(404);
    }

    @Test
    void a_blocking_query_ends_with_its_wait() {
        assertThat(Consul.json(block("health/service/none?wait=50ms").join())).isEmpty();
    }

    @Test
    void waiting_queries_are_limited_and_end_with_their_connections() {
        List<CompletableFuture<HttpResponse<String>>> queries =
                Stream.generate(() -> block("kv/none?stale")).limit(5).toList();
        awaitWaiting(5);
        assertThat(block("kv/none?stale").join().statusCode()).isEqualTo(429);
        queries.forEach(query -> query.cancel(true));
        awaitWaiting(0);
    }

    @Test
    void a_registration_with_an_invalid_check_leaves_nothing_behind() {
        String node = "{'Node':'partial','Address':'192.0.2.1','Service':{'Service':'partial'},'Checks':[%s]}";
        String tooMany = IntStream.range(0, 300)
                .mapToObj("{'CheckID':'c%d','Name':'c'}"::formatted)
                .collect(Collectors.joining(","));

        assertThat(consul.send("PUT", "catalog/register", node.formatted("{'Name':'c','ServiceID':'other'}"))
                        .body())
                .contains("does not exist");
        assertThat(consul.send("PUT", "catalog/register", node.formatted(tooMany))
                        .body())
                .contains("at most");
        assertThat(consul.get("catalog/nodes").findValuesAsText("Node")).doesNotContain("partial");
        assertThat(consul.get("catalog/service/partial")).isEmpty();
    }

    @Test
    void one_of_concurrent_compare_and_sets_wins() {
        assertThat(IntStream.range(0, 30)
                        .mapToObj(i -> consul.start("PUT", "kv/race?cas=0", "v" + i))
                        .toList())
                .map(each -> each.join().body())
                .containsOnly("true", "false")
                .containsOnlyOnce("true");
    }

    @Test
    void a_tree_larger_than_a_transaction_of_the_store_is_deleted_at_once() {
        for (int batch = 0; batch < 20; batch++) {
            consul.put(
                    "txn",
                    IntStream.range(batch * 128, batch * 128 + 128)
                            .mapToObj("{'KV':{'Verb':'set','Key':'many/%d'}}"::formatted)
                            .toList()
                            .toString());
        }
        consul.put("kv/many0", "kept");
        assertThat(consul.status("DELETE kv/many/?recurse")).isEqualTo(200);
        assertThat(consul.get("kv/many?keys")).hasToString("[\"many0\"]");
    }

    @Test
    void a_full_registry_refuses_more_data_but_records_failures() {
        consul.register("'Name':'tight','Check':{'TTL':'1h','Status':'passing'}");
        List<String> responses = IntStream.range(0, 14)
                .mapToObj(i -> consul.send("PUT", "kv/large/" + i, "x".repeat(512 << 10))
                        .body())
                .toList();
        assertThat(responses).startsWith("true").last().asString().contains("registry.memory");
        consul.put("agent/check/fail/service:tight", "");
        assertThat(consul.check("tight")).startsWith("critical");
        assertThat(consul.status("DELETE kv/large/?recurse")).isEqualTo(200);
    }

    @Test
    void at_the_disk_reserve_it_accepts_only_deletes() {
        consul.put("kv/disk", "1");
        cluster.setFreeDisk(0, 0.09);
        try {
            assertThat(consul.send("PUT", "kv/disk", "2").body()).contains("node.disk-reserve");
            assertThat(consul.status("DELETE kv/disk")).isEqualTo(200);
        } finally {
            cluster.setFreeDisk(0, 0.9);
        }
    }

    @Test
    void a_restart_keeps_the_catalog_and_resumes_its_checks() throws IOException {
        try (ServerSocket service = new ServerSocket(0, 1000)) {
            consul.register("'Name':'kept','Check':{'TCP':':%d','Interval':'1s'}", service.getLocalPort());
            consul.awaitCheck("kept", "^passing");
            JsonNode before = consul.get("health/service/kept");
            cluster.restart(0);
            assertThat(consul.get("health/service/kept")).isEqualTo(before);
        }
        consul.awaitCheck("kept", "^critical");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        501 | GET connect/intentions
        501 | PUT acl/token
        501 | GET catalog/services?ns=team
        501 | PUT agent/service/register {'Name':'a','Connect':{'SidecarService':{}}}
        400 | PUT agent/service/register {'Name':'a','Check':{'Args':['true'],'Interval':'1s'}}
        400 | PUT agent/service/register {'Name':'a\\u0000b'}
        400 | PUT agent/service/register {'Name':'a','Check':{'HTTP':'file:///etc/passwd','Interval':'1s'}}
        400 | PUT agent/service/deregister/meridian-consul
        400 | PUT agent/check/deregister/serfHealth
        400 | GET kv/a%00b
        400 | GET catalog/nodes?filter=Node+matches+`(?i)%E1%B2%80`
        400 | POST query {'Service':{'Service':'a','Tags':['1','2','3','4','5','6','7','8','9']}}
        400 | PUT agent/service/register {'Name':'a','Check':{'CheckID':'_node_maintenance','TTL':'1h'}}
        400 | GET catalog/nodes?filter=Nothing==1
        400 | GET catalog/nodes?filter=Node+matches+`((a{999}){999}){999}`
        """)
    void what_cannot_work_is_refused(int status, String request) {
        assertThat(consul.status(request)).isEqualTo(status);
    }

    @Test
    void mutated_json_causes_no_internal_error() throws IOException {
        List<String> requests = Files.readAllLines(Path.of("src/test/resources/consul-transcript.txt")).stream()
                .filter(line -> line.matches("P\\S+ [^$]+  [{\\[].*:.*") && !line.contains("check/register"))
                .toList();
        List<String> values = List.of(
                "null", "[]", "{}", "-1", "1e99", "' '", "''", "[null]", "true", "'\\ud800'", "[".repeat(100), "");
        Seeds.forEach(Seeds.of(1), seed -> {
            SeededRandomness random = new SeededRandomness(seed);
            for (int i = 0; i < 150; i++) {
                String[] request = random.pick(requests).split(" +", 3);
                String body = Pattern.compile("(?<=:)('[^']*'|\\d+)")
                        .matcher(request[2])
                        .replaceAll(value ->
                                Matcher.quoteReplacement(random.chance(0.25) ? random.pick(values) : value.group()));
                assertThat(consul.send(request[0], request[1], body).body())
                        .as(body)
                        .doesNotContain("Internal error", "outcome");
            }
        });
    }
}
