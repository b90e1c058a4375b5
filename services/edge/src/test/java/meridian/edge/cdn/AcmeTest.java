package meridian.edge.cdn;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import meridian.base.Machine;
import meridian.edge.GatewayConfig;
import meridian.server.config.ConfigFile;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Against Pebble, the test server of Let's Encrypt. */
@Tag("conformance")
@Isolated("A test cluster fails if any thread dies, as those of other tests' faulty origins do.")
class AcmeTest extends WithCachingGateway {
    private static final String SECURE = "secure: {address: '127.0.0.1:0', tls: {acme: true}}";

    private final int directoryPort = FreePorts.take(1);
    private final int challengePort = FreePorts.take(1);
    private Process pebble;

    @BeforeEach
    void startPebble() throws Exception {
        Programs.writeCertificate(folder);
        Path config = Files.writeString(folder.resolve("pebble.json"), """
                {"pebble": {"listenAddress": "127.0.0.1:%d", "certificate": "web.crt", "privateKey": "web.key", "httpPort": %d, "tlsPort": 1}}
                """.formatted(directoryPort, challengePort));
        ProcessBuilder command = Programs.command("pebble", "-config", config.toString())
                .directory(folder.toFile())
                .redirectOutput(folder.resolve("pebble.log").toFile());
        command.environment().put("PEBBLE_VA_NOSLEEP", "1");
        pebble = command.start();
        await(true, () -> pebbleLog().contains("Listening on"));
    }

    @AfterEach
    void stopPebble() {
        if (pebble != null) {
            pebble.destroy();
        }
    }

    private String pebbleLog() {
        return new String(Machine.disk().read(folder.resolve("pebble.log")), StandardCharsets.UTF_8);
    }

    private long issued() {
        return pebbleLog()
                .lines()
                .filter(line -> line.contains("Issued certificate"))
                .count();
    }

    private String acme() {
        return "acme: {domains: localhost, accept-terms: true, directory: 'https://localhost:%d/dir', trust: '%s'}\n"
                .formatted(directoryPort, folder.resolve("web.crt"));
    }

    private static X509Certificate served(int port) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
                return (X509Certificate) socket.getSession().getPeerCertificates()[0];
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static X509Certificate awaitIssued(int port) {
        return await(
                "a certificate from Pebble",
                () -> served(port),
                certificate -> certificate.getIssuerX500Principal().getName().contains("Pebble"));
    }

    /** Its guard refuses everything, and its only route redirects: challenges come before both. */
    private void startStandalone() {
        startWith(ConfigFile.read(
                "listeners: {web: {address: '127.0.0.1:%d'}, %s}\nguard: {deny: 0.0.0.0/0}\nroutes: [{redirect: {}}]\n%s"
                        .formatted(challengePort, SECURE, acme()),
                folder,
                GatewayConfig::read));
    }

    @Test
    void a_standalone_gateway_orders_a_certificate_keeps_it_and_renews_it() {
        setClock(Instant.ofEpochMilli(Machine.clock().unixMillis()));
        startStandalone();
        X509Certificate first = awaitIssued(gateway.address("secure").getPort());
        stop();
        startStandalone();
        assertThat(served(gateway.address("secure").getPort())).isEqualTo(first);
        Instant begin = first.getNotBefore().toInstant();
        setClock(begin.plus(Duration.between(begin, first.getNotAfter().toInstant())
                .multipliedBy(7)
                .dividedBy(10)));
        await(
                "a new certificate",
                () -> served(gateway.address("secure").getPort()),
                certificate -> !certificate.equals(first));
        assertThat(issued()).isEqualTo(2);
        assertThat(client.get("/.well-known/acme-challenge/0123456789abcdef", "Host: other")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void one_node_orders_and_all_get_the_certificate() {
        try (GatewayNodes nodes = new GatewayNodes(List.of(folder), "eu", "us", "ap")) {
            nodes.configure("", "");
            // A load balancer in front of the nodes.
            startWith(ConfigFile.read(
                    """
                    listeners: {web: {address: '127.0.0.1:%d', protocol: tcp, service: nodes}}
                    services: {nodes: {endpoints: %s, balance: {by: round-robin}}}
                    """.formatted(
                                    challengePort,
                                    IntStream.range(0, 3)
                                            .mapToObj(node -> "'127.0.0.1:" + nodes.port(node, "web") + "'")
                                            .toList()),
                    folder,
                    GatewayConfig::read));
            nodes.configure(SECURE, acme());
            assertThat(IntStream.range(0, 3)
                            .mapToObj(node -> awaitIssued(nodes.port(node, "secure")))
                            .distinct())
                    .hasSize(1);
            assertThat(issued()).isEqualTo(1);
        }
    }

    @Test
    void a_failed_order_shows_in_the_status() {
        try (GatewayNodes nodes = new GatewayNodes(List.of(folder), "eu")) {
            nodes.configure(SECURE, acme());
            nodes.commands.until("doctor", "The gateway has no certificate yet(?s).*The last attempt failed");
        }
    }
}
