package meridian.edge.cdn;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Bytes;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.edge.GatewayComponent;
import meridian.terminal.ClusterCommands;
import meridian.terminal.ComponentContract;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The gateway replicates its configuration and its purges. A write changes a page at the origin and purges it, and a read requests it. */
class GatewayContractTest extends ComponentContract {
    private static final String PURGE_TOKEN = "the-token-without-access-control";

    private final Map<String, String> pages = new ConcurrentHashMap<>();

    /** A node reports its port without a login only while access control is off. */
    private final Map<NodeContext, Integer> ports = new HashMap<>();

    @AutoClose
    private final ScriptedOrigin origin = new ScriptedOrigin();

    GatewayContractTest() throws IOException {
        origin.script((request, out) -> out.send(
                200, pages.getOrDefault(request.line().split("[ /]+", -1)[1], ""), "Cache-Control: max-age=3600"));
    }

    @Override
    protected Component<?> component() {
        return new GatewayComponent();
    }

    @Override
    protected String settings() {
        return "edge: {key: edge}";
    }

    @Override
    protected void prepare(ClusterCommands commands) {
        configure("");
    }

    private void configure(String moreListeners) {
        commands().pipe("", "kv", "put", "edge", """
                listeners: {web: {address: '127.0.0.1:0'}, %s}
                services: {site: {endpoints: ['%s']}}
                routes: [{service: site, cache: true}]
                cache: {purge-token: %s, purge-roles: [clerk], offline-max: 5s}
                """.formatted(moreListeners, origin.address(), PURGE_TOKEN));
    }

    @Override
    protected int port(int node) {
        return ports.computeIfAbsent(
                cluster().node(node),
                _ -> new GatewayNodes(cluster()).client(node).port());
    }

    /** Clients store nothing of their own in it. {@code ResidencyMarkersTest} checks its copies of their pages. */
    @Override
    protected Optional<Restricted> restricted() {
        return Optional.empty();
    }

    @Override
    protected List<String> grants() {
        return List.of();
    }

    @Override
    protected String revocationError() {
        return "status 401";
    }

    @Override
    protected byte[] oversizedRequest() {
        return Bytes.utf8("GET / HTTP/1.1\r\nHost: localhost\r\nCookie: ").array();
    }

    @Override
    protected Client connect(int port, Optional<String> token) {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return new Client() {
            private HttpRequest.Builder request(String key) {
                return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + key));
            }

            // A purge gets 504 if it is committed, but a node has not confirmed it.
            private String send(HttpRequest.Builder request) {
                HttpResponse<String> response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                        .join();
                if (response.statusCode() != 200 && response.statusCode() != 504) {
                    throw new IllegalStateException("status " + response.statusCode() + ": " + response.body());
                }
                return response.body();
            }

            @Override
            public void write(String key, String value) {
                read(key); // The cache now has the old page, which a lost purge would leave there.
                pages.put(key, value);
                send(request(key)
                        .method("PURGE", HttpRequest.BodyPublishers.noBody())
                        .header("Authorization", "Bearer " + token.orElse(PURGE_TOKEN)));
            }

            @Override
            public Optional<String> read(String key) {
                return Optional.of(send(request(key)));
            }

            @Override
            public void close() {
                http.close();
            }
        };
    }

    private Message purge(String path) {
        return new RawClient(port(0)).send("PURGE", path, "", "Authorization: Bearer " + PURGE_TOKEN);
    }

    /** The other gateways need nothing from a missing one, so only a purge reports it. */
    @Test
    @Override
    protected void a_missing_replica_shows_as_degraded() {
        cluster().stop(2);
        try {
            Message response = purge("/any");
            assertThat(response.status()).isEqualTo(504);
            assertThat(response.text()).contains("n3");
            assertNothingIsLost(0);
        } finally {
            cluster().start();
        }
        awaitReplication();
        assertNothingIsLost(2);
    }

    /** An isolated gateway gets no purge, and stops using its cache instead. */
    @Test
    @Override
    protected void a_cut_stops_its_replication() {
        RawClient isolated = new RawClient(port(2));
        pages.put("news", "old");
        await(true, () -> isolated.get("/news").isHit());
        cluster().cut(2);
        try {
            pages.put("news", "new");
            assertThat(purge("/news").status()).isEqualTo(504);
            await(ComponentStatus.State.SYNCING, () -> status(2).state());
            assertThat(isolated.get("/news").text()).isEqualTo("new");
        } finally {
            cluster().heal(2);
        }
        assertThat(await("a hit", () -> isolated.get("/news"), Message::isHit).text())
                .isEqualTo("new");
        awaitReplication();
    }

    /** This does not apply: the gateway never waits for the cluster, and decides each request by the tokens that its node knows. */
    @Override
    protected void a_token_that_cannot_be_checked_is_not_reported_as_wrong() {}

    /** Its ports are in the stored configuration, so they can also be taken when that changes. */
    @Test
    @Override
    protected void a_taken_port_shows_as_failed_until_it_is_free() throws IOException {
        int port = FreePorts.take(1);
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            configure("taken: {address: '127.0.0.1:" + port + "'}");
            commands().until("doctor", "runs an old configuration");
            cluster().restart(2);
            await(ComponentStatus.State.FAILED, () -> status(2).state());
            commands().until("doctor", "has failed on n3");
            commands().fails("doctor");
        }
        await(port, () -> new GatewayNodes(cluster()).port(2, "taken"));
        configure("");
        awaitReplication();
        assertNothingIsLost(2);
    }
}
