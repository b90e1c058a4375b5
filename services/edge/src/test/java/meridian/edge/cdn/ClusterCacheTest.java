package meridian.edge.cdn;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.terminal.ClusterCommands;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** The gateways of three nodes, with the origin in the region of the first. */
@Tag("node")
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Isolated("A test cluster fails if any thread dies, as those of other tests' faulty origins do.")
class ClusterCacheTest {
    private static final String FRESH = "Cache-Control: max-age=3600";
    private static final String AUTHORIZATION = "Authorization: Bearer " + WithCachingGateway.TOKEN;
    private static final int EU = 0;
    private static final int US = 1;
    private static final int AP = 2;

    @AutoClose
    private final ScriptedOrigin origin = new ScriptedOrigin();

    @AutoClose
    private final ScriptedOrigin inUs = new ScriptedOrigin();

    @AutoClose
    private final GatewayNodes nodes = new GatewayNodes("eu", "us", "ap");

    private final ClusterCommands commands = nodes.commands;

    ClusterCacheTest() throws IOException {}

    private void configure(String cache) {
        nodes.configure("", """
                services:
                  origin: {endpoints: ["%1$s region eu"]}
                  both: {endpoints: ["%1$s region eu", "%2$s region us"], balance: {by: nearest}}
                routes:
                  - {match: {path: /nearest}, service: both}
                  - {match: {path: /api/*}, service: origin}
                  - {service: origin, cache: true}
                cache: {purge-token: %3$s, purge-roles: [clerk], disk: 100MiB, object-max: 2MiB, %4$s}
                """.formatted(origin.address(), inUs.address(), WithCachingGateway.TOKEN, cache));
    }

    @BeforeAll
    void configure() {
        configure("");
    }

    @BeforeEach
    void awaitCaches() {
        nodes.awaitCaches();
        respond("old");
    }

    private void respond(String text) {
        origin.script((request, out) -> out.send(200, text, FRESH, "Surrogate-Key: tag" + request.uri()));
    }

    private List<String> everywhere(String path) {
        return Stream.of(AP, US, EU)
                .map(node -> nodes.client(node).get(path).text())
                .toList();
    }

    private long requestsFor(String path) {
        return origin.requests().stream()
                .filter(request -> request.uri().equals(path))
                .count();
    }

    /** A parent that was unreachable in another test is avoided for some seconds. */
    private void awaitParents() {
        AtomicInteger probes = new AtomicInteger();
        Stream.of(US, AP)
                .forEach(node -> await(
                        true,
                        () -> nodes.client(node)
                                .get("/probe" + probes.incrementAndGet() + "-" + origin.count())
                                .cacheStatus()
                                .startsWith("meridian-n1")));
    }

    @Test
    void a_cold_object_is_fetched_once_for_all_regions() {
        awaitParents();
        assertThat(nodes.client(AP).get("/cold").cacheStatus())
                .isEqualTo(
                        "meridian-n1; fwd=uri-miss; fwd-status=200; stored, meridian-n3; fwd=uri-miss; fwd-status=200; stored");
        assertThat(everywhere("/cold")).containsOnly("old");
        assertThat(requestsFor("/cold")).isEqualTo(1);
        assertThat(commands.done("edge cached http://site/cold"))
                .containsPattern("n2 \\(us\\) +fresh +200 .* tags tag/cold");
    }

    @Test
    void slices_pass_through_the_parent() {
        awaitParents();
        byte[] video = WithCachingGateway.content(5 << 20, 1);
        origin.script((request, out) -> out.sendRange(request, video, FRESH, "ETag: \"a\""));
        assertThat(nodes.client(AP).get("/video").body()).isEqualTo(video);
        long requests = requestsFor("/video");
        assertThat(nodes.client(US).get("/video").body()).isEqualTo(video);
        assertThat(requestsFor("/video")).isEqualTo(requests);
    }

    @Test
    void the_parent_does_not_share_a_response_to_credentials() {
        awaitParents();
        origin.script((request, out) -> out.send(200, request.header("authorization"), FRESH));
        assertThat(nodes.client(AP).get("/mine", "Authorization: secret").text())
                .isEqualTo("secret");
        assertThat(everywhere("/mine")).containsOnly("");
        nodes.client(AP).get("/theirs", "Authorization: secret");
        assertThat(commands.done("edge cached site/theirs"))
                .containsPattern("n1 \\(eu\\) +not stored .* not storable: authorization");
    }

    @Test
    void an_uncached_request_goes_through_the_gateway_of_the_origins_region() throws IOException {
        awaitParents();
        CountDownLatch release = new CountDownLatch(1);
        byte[] rest = WithCachingGateway.content(3 << 20, 2);
        origin.script((request, out) -> {
            out.head(201, "Content-Length: " + (request.body().length + rest.length));
            out.write(request.text());
            release.await();
            out.stream().write(rest);
        });
        try (RawClient.Call call = nodes.client(AP).begin("POST", "/api/echo?x=1", "hello")) {
            assertThat(call.head().status()).isEqualTo(201);
            assertThat(call.in().readNBytes(5)).asString().isEqualTo("hello");
            assertThat(nodes.api(EU, "status").at("/services").findValues("active"))
                    .anyMatch(active -> active.asInt() == 1);
            release.countDown();
            assertThat(call.in().readNBytes(rest.length)).isEqualTo(rest);
        }
        assertThat(origin.last().uri()).isEqualTo("/api/echo?x=1");
        assertThat(origin.last().header("x-forwarded-for")).isEqualTo("127.0.0.1");
    }

    @Test
    void nearest_uses_the_regions_of_the_cluster() {
        inUs.script((_, out) -> out.send(200, "us"));
        respond("eu");
        assertThat(IntStream.range(0, 10)
                        .mapToObj(_ -> nodes.client(EU).get("/nearest").text()))
                .containsOnly("eu");
        assertThat(IntStream.range(0, 10)
                        .mapToObj(_ -> nodes.client(US).get("/nearest").text()))
                .containsOnly("us");
    }

    @Test
    void an_unsafe_request_also_invalidates_the_parent() {
        awaitParents();
        nodes.client(AP).get("/edited");
        respond("new");
        nodes.client(AP).send("PUT", "/edited", "x");
        assertThat(nodes.client(AP).get("/edited").text()).isEqualTo("new");
    }

    @Test
    void a_purge_returns_when_all_regions_have_applied_it() {
        Stream.of("/p/url", "/p/tag", "/p/prefix/a").forEach(this::everywhere);
        respond("new");
        assertThat(commands.done("edge purge https://site/p/url")).isEqualTo("Purged 3 responses on 3 nodes.\n");
        assertThat(everywhere("/p/url")).containsOnly("new");
        assertThat(everywhere("/p/tag")).containsOnly("old");
        commands.done("edge purge --tag tag/p/tag site/p/prefix/* --soft");
        assertThat(Stream.of("/p/tag", "/p/prefix/a").flatMap(path -> everywhere(path).stream()))
                .containsOnly("new");
        assertThat(commands.fails("edge purge /no-host")).contains("it needs a host");
        assertThat(commands.fails("edge purge")).contains("Name a URL, a prefix or a tag");
    }

    @Test
    void purging_needs_root_or_a_configured_role() {
        RawClient gateway = nodes.client(AP);
        commands.done("user add guest");
        commands.enableAccessControl();
        try {
            assertThat(commands.fails("edge purge --all --user anna")).containsIgnoringCase("permission denied");
            assertThat(commands.fails("edge cached site/a --user anna")).containsIgnoringCase("permission denied");
            String anna = "Authorization: Bearer "
                    + commands.done("token create --user anna").strip();
            String guest = "Authorization: Bearer "
                    + commands.done("token create --user guest").strip();
            await(200, () -> gateway.send("PURGE", "/a", "", anna).status());
            assertThat(gateway.send("PURGE", "/a", "", guest).status()).isEqualTo(401);
            assertThat(gateway.send("PURGE", "/anonymous", "").status()).isEqualTo(401);
            commands.until("audit --refused --user root", "Edge/PURGE +refused +site/anonymous");
            // The node may not know the new token yet.
            await(
                    true,
                    () -> gateway.send("PURGE", "/a", "", guest).status() == 401
                            && commands.done("audit --refused --of guest --user root")
                                    .contains("Edge/PURGE"));
            RawClient console = new RawClient(nodes.cluster.port(AP, "metrics"));
            assertThat(console.get("/api/edge/cache", "Host: localhost", anna).status())
                    .isEqualTo(403);
            assertThat(console.send(
                                    "POST",
                                    "/api/edge/purge",
                                    "{\"prefixes\": [\"*\"]}",
                                    "Host: localhost",
                                    anna,
                                    "X-Meridian-Console: 1",
                                    "Content-Type: application/json")
                            .status())
                    .isEqualTo(403);
        } finally {
            commands.disableAccessControl();
        }
    }

    @Test
    void a_node_that_is_cut_off_is_named_and_stops_serving_stored_responses() {
        configure("offline-max: 4s");
        nodes.awaitCaches();
        everywhere("/cut");
        RawClient cutOff = nodes.client(AP);
        nodes.cluster.cut(AP);
        respond("new");
        Message result = await(
                "a purge to commit",
                () -> nodes.client(EU).send("PURGE", "/cut", "", AUTHORIZATION),
                response -> response.status() != 503);
        assertThat(result.status()).isEqualTo(504);
        assertThat(result.text()).contains("{\"node\":\"n3\",\"region\":\"ap\",\"applied\":false");
        await(
                "meridian-n3; fwd=bypass; detail=catching-up",
                () -> cutOff.get("/cut").cacheStatus());
        assertThat(cutOff.get("/cut").text()).isEqualTo("new");
        nodes.cluster.heal(AP);
        nodes.awaitCaches();
        assertThat(everywhere("/cut")).containsOnly("new");
        configure("");
    }

    @Test
    void a_restarted_node_applies_the_purges_that_it_missed_and_keeps_the_rest() {
        Stream.of("/missed", "/kept").forEach(this::everywhere);
        Stream.of("missed", "kept")
                .forEach(path -> commands.until("edge cached site/" + path, "n3 .* memory and disk"));
        nodes.cluster.stop(AP);
        respond("new");
        commands.until("edge purge site/missed", "Not confirmed by n3 \\(ap\\)");
        nodes.cluster.start();
        assertThat(nodes.client(AP).get("/missed").text()).isEqualTo("new");
        commands.until("edge cached site/kept", "n3 \\(ap\\) +fresh");
        assertThat(nodes.client(AP).get("/missed").text()).isEqualTo("new");
        assertThat(nodes.client(AP).get("/kept").isHit()).isTrue();
    }

    @Test
    @Tag("long")
    void a_node_that_missed_more_purges_than_the_log_keeps_drops_everything() {
        everywhere("/trimmed");
        commands.until("edge cached site/trimmed", "n3 .* memory and disk");
        nodes.cluster.stop(AP);
        respond("new");
        commands.until("edge purge site/trimmed", "Not confirmed by n3");
        RawClient eu = nodes.client(EU);
        for (int batch = 0; batch < 6; batch++) {
            IntStream.range(0, 200)
                    .mapToObj(i -> eu.begin("PURGE", "/other" + i, "", AUTHORIZATION))
                    .toList()
                    .forEach(RawClient.Call::response);
        }
        nodes.cluster.start();
        nodes.awaitCaches();
        assertThat(nodes.client(AP).get("/trimmed").text()).isEqualTo("new");
    }
}
