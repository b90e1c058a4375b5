package meridian.registry;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import meridian.base.Bytes;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("node")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChecksTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(new RegistryComponent())
            .settings("registry: {checks: {scripts: true}}")
            .start();

    private final Consul consul = new Consul(cluster, 0).with(cluster.ownerSecret(0));
    private final HttpServer web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    ChecksTest() throws IOException {
        web.start();
    }

    @AfterAll
    void stop() {
        web.stop(0);
    }

    /** Returns its URL. Its responses describe the request, and count. */
    private String serve(String path, String location, IntSupplier status) {
        AtomicInteger requests = new AtomicInteger();
        web.createContext(path, exchange -> {
            try (exchange) {
                String request = exchange.getRequestHeaders().getFirst("X-Key") + " "
                        + Bytes.wrap(exchange.getRequestBody().readAllBytes()).toUtf8();
                exchange.getResponseHeaders().add("Location", location);
                exchange.sendResponseHeaders(status.getAsInt(), 0);
                exchange.getResponseBody()
                        .write(Bytes.utf8(request + " #" + requests.incrementAndGet())
                                .array());
            }
        });
        return "http://127.0.0.1:" + web.getAddress().getPort() + path;
    }

    private void register(String name, String check, Object... values) {
        consul.register("'Name':'%s','Check':{'Interval':'1s',%s}", name, check.formatted(values));
    }

    @Test
    void an_http_check_follows_the_status_code() {
        AtomicInteger status = new AtomicInteger(200);
        register(
                "http",
                "'HTTP':'%s','Method':'POST','Header':{'X-Key':['k']},'Body':'b'",
                serve("/http", "", status::get));
        consul.awaitCheck("http", "^passing HTTP POST .*200 OK Output: k b");
        status.set(429);
        consul.awaitCheck("http", "^warning");
        status.set(500);
        consul.awaitCheck("http", "^critical .*500");
    }

    @Test
    void a_new_output_with_the_same_status_is_not_replicated() {
        AtomicInteger probes = new AtomicInteger();
        register("steady", "'HTTP':'%s'", serve("/steady", "", () -> 200 + probes.incrementAndGet() % 2));
        await(true, () -> probes.get() > 2);
        assertThat(consul.check("steady")).endsWith("#1");
    }

    @Test
    void a_redirect_is_followed_only_to_the_same_address() {
        String target = serve("/target", "", () -> 200);
        register("near", "'HTTP':'%s'", serve("/near", "/target", () -> 302));
        register("far", "'HTTP':'%s'", serve("/far", target.replace("127.0.0.1", "localhost"), () -> 302));
        consul.awaitCheck("near", "^passing");
        consul.awaitCheck("far", "^critical .*302");
    }

    @Test
    void thresholds_delay_a_change() {
        register(
                "slow-fall",
                "'HTTP':'%s','Status':'passing','FailuresBeforeCritical':3",
                serve("/fall", "", () -> 500));
        register("slow-rise", "'HTTP':'%s','SuccessBeforePassing':2", serve("/rise", "", () -> 200));
        consul.awaitCheck("slow-fall", "^critical .*#3$");
        consul.awaitCheck("slow-rise", "^passing .*#2$");
    }

    @Test
    void a_service_that_hangs_times_out() throws IOException {
        try (ServerSocket silent = new ServerSocket(0)) {
            register("silent", "'HTTP':'http://127.0.0.1:%d','Timeout':'200ms'", silent.getLocalPort());
            consul.awaitCheck("silent", "^critical .*timed out");
        }
    }

    @Test
    void a_udp_check_fails_when_the_port_closes() throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            register("udp", "'UDP':'127.0.0.1:%d'", socket.getLocalPort());
            consul.awaitCheck("udp", "^passing");
        }
        consul.awaitCheck("udp", "^critical");
    }

    @Test
    void a_grpc_check_asks_the_health_service() throws IOException {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus("shop", ServingStatus.SERVING);
        Server server = NettyServerBuilder.forPort(0)
                .addService(health.getHealthService())
                .build()
                .start();
        try {
            register("grpc", "'GRPC':'127.0.0.1:%d/shop'", server.getPort());
            consul.awaitCheck("grpc", "^passing");
            health.setStatus("shop", ServingStatus.NOT_SERVING);
            consul.awaitCheck("grpc", "^critical .*not serving");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void a_check_over_tls_verifies_the_certificate_unless_told_not_to() throws Exception {
        X509Bundle identity = new CertificateBuilder()
                .subject("CN=other")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Server server = NettyServerBuilder.forPort(0)
                .useTransportSecurity(identity.toTempCertChainPem(), identity.toTempPrivateKeyPem())
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
        try {
            register("verified", "'GRPC':'127.0.0.1:%d','GRPCUseTLS':true", server.getPort());
            register("unverified", "'GRPC':'127.0.0.1:%d','GRPCUseTLS':true,'TLSSkipVerify':true", server.getPort());
            consul.awaitCheck("unverified", "^passing");
            consul.awaitCheck("verified", "^critical .*certif");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void a_script_reports_by_its_exit_code() {
        register("script", "'Args':['sh','-c','echo low; exit 1']");
        consul.awaitCheck("script", "^warning low");
    }

    @Test
    void a_script_needs_the_owners_secret() {
        assertThat(consul.with("guess")
                        .status("PUT agent/service/register {'Name':'x','Check':{'Args':['true'],'Interval':'1h'}}"))
                .isEqualTo(403);
    }

    @Test
    void an_alias_follows_its_service() {
        register("original", "'TTL':'1h','Status':'passing'");
        register("alias", "'AliasService':'original'");
        consul.awaitCheck("alias", "^passing");
        consul.put("agent/check/fail/service:original", "");
        consul.awaitCheck("alias", "^critical");
    }

    @Test
    void a_ttl_expires_without_heartbeats() {
        register("ttl", "'TTL':'1s','Status':'passing','FailuresBeforeCritical':1000");
        consul.awaitCheck("ttl", "^critical TTL expired");
    }

    @Test
    void only_a_critical_instance_is_deregistered() {
        register("stays", "'TTL':'1h','Status':'passing','DeregisterCriticalServiceAfter':'1s'");
        register("goes", "'TTL':'1h','DeregisterCriticalServiceAfter':'1s'");
        await(0, () -> consul.get("catalog/service/goes").size());
        assertThat(consul.get("catalog/service/stays")).hasSize(1);
    }

    private String session(String definition) {
        return consul.put("session/create", definition).path("ID").asText();
    }

    @Test
    void a_failed_check_releases_the_locks_of_its_session() {
        register("holder", "'TTL':'1h','Status':'passing'");
        consul.put("kv/lock?acquire=" + session("{'ServiceChecks':[{'ID':'service:holder'}],'LockDelay':'1s'}"), "");
        String acquire = "kv/lock?acquire=" + session("");
        assertThat(consul.put(acquire, "").asBoolean()).isFalse();
        consul.put("agent/check/fail/service:holder", "");
        await(true, () -> consul.put(acquire, "").asBoolean());
    }

    @Test
    @Tag("long")
    void a_session_expires_unless_it_is_renewed() {
        String renewed = session("{'TTL':'10s'}");
        String abandoned = session("{'TTL':'11s'}");
        await(0, () -> {
            consul.put("session/renew/" + renewed, "");
            return consul.get("session/info/" + abandoned).size();
        });
    }
}
