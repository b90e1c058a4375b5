package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.client.AccessException;
import meridian.client.Meridian;
import meridian.client.MeridianBuilder;
import meridian.client.registry.ServiceInstance;
import meridian.client.registry.ServiceList;
import meridian.client.registry.ServiceRegistration;
import meridian.command.HttpJson;
import meridian.edge.GatewayComponent;
import meridian.registry.RegistryComponent;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The registry's consumers: the gateway and the Java client. */
@Tag("node")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServiceDiscoveryTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.inRegions("eu", "us", "us")
            .with(ClusterCommands.REQUIRED)
            .with(new RegistryComponent(), new GatewayComponent())
            .settings("{edge: {key: edge}, registry: {own-endpoints: true}}")
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);

    @AutoClose
    private final Meridian meridian = client().connect();

    @BeforeAll
    void awaitRegions() {
        commands.until("service list", "(?s)etcd +eu +1/1.*etcd +us +2/2");
    }

    private MeridianBuilder client() {
        return Meridian.builder("127.0.0.1:" + cluster.port(0, "client"))
                .registry("127.0.0.1:1,127.0.0.1:%d,127.0.0.1:%d"
                        .formatted(cluster.port(0, "registry"), cluster.port(1, "registry")));
    }

    private ServiceRegistration register(String service, int port, String region) {
        return meridian.services()
                .register(ServiceInstance.of(service, "127.0.0.1", port).inRegion(region), Duration.ofMinutes(10));
    }

    private static HttpServer origin(int status) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
                    exchange.sendResponseHeaders(status, -1);
                    exchange.close();
                });
        server.start();
        return server;
    }

    @Test
    void the_gateway_prefers_its_own_region_and_fails_over_to_the_next() throws IOException {
        HttpServer near = origin(201);
        HttpServer far = origin(202);
        try (ServiceRegistration _ = register("web", far.getAddress().getPort(), "us")) {
            ServiceRegistration local = register("web", near.getAddress().getPort(), "eu");
            commands.pipe("", "kv", "put", "edge", """
                listeners: {web: {address: '127.0.0.1:0'}}
                services: {web: {discover: {by: registry, name: web}}}
                routes: [{service: web}]
                """);
            String status = "http://127.0.0.1:" + cluster.port(0, "metrics") + "/api/edge/status";
            int port = await(
                            "the gateway",
                            () -> HttpJson.get(status, Duration.ofSeconds(30)).orElseGet(Json::object),
                            json -> json.path("tiers").size() == 2
                                    && json.at("/listeners/web").asInt() > 0)
                    .at("/listeners/web")
                    .asInt();
            Supplier<Integer> request = () -> Http.post(port, "/", "").statusCode();
            await(201, request);
            assertThat(Stream.generate(request).limit(20)).containsOnly(201);
            local.close();
            await(202, request);
        } finally {
            near.stop(0);
            far.stop(0);
        }
    }

    @Test
    void a_list_stays_current_and_chooses_within_the_nearest_region() {
        try (ServiceList list = meridian.services().discover("api");
                ServiceRegistration _ = register("api", 3, "us")) {
            try (ServiceRegistration _ = register("api", 1, "");
                    ServiceRegistration _ = register("api", 2, "eu")) {
                await(3, () -> list.instances().size());
                assertThat(Stream.generate(() -> list.choose().orElseThrow().port())
                                .limit(100))
                        .containsOnly(1, 2);
            }
            await(3, () -> list.choose().orElseThrow().port());
        }
    }

    @Test
    void a_registration_returns_after_its_removal_and_ends_with_its_client() {
        try (Meridian other = client().connect()) {
            other.services()
                    .register(ServiceInstance.of("worker", "127.0.0.1", 1).withTags("blue"), Duration.ofSeconds(3));
            commands.done("service deregister worker");
            commands.until("service show worker", "passing +blue");
        }
        commands.until("service show worker", "has no instances");
    }

    @Test
    @Tag("long")
    void the_client_uses_its_login() {
        commands.enableAccessControl("readwrite own --on service");
        try (Meridian anna = client().login("anna", "secret").connect()) {
            anna.services().register(ServiceInstance.of("own", "127.0.0.1", 1));
            assertThat(anna.services().discover("own").instances()).hasSize(1);
            assertThatThrownBy(() -> anna.services().register(ServiceInstance.of("other", "127.0.0.1", 1)))
                    .isInstanceOf(AccessException.class);
        } finally {
            commands.disableAccessControl();
        }
    }
}
