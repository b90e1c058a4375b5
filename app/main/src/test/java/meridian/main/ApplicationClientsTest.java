package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Machine;
import meridian.cli.certificate.Certificates;
import meridian.server.TlsFiles;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What Spring Cloud and Dubbo need of a node. The stage {@code microservices} runs them. */
@Tag("node")
@Timeout(120)
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApplicationClientsTest {
    private final int zooKeeperPort = FreePorts.take(3);
    private Certificates certificates;
    private TestCluster cluster;
    private ClusterCommands commands;

    @BeforeAll
    void deploy(@TempDir Path folder) throws IOException {
        certificates = Certificates.in(folder, Machine.disk());
        certificates.create();
        certificates.issueNode("n1", List.of());
        cluster = TestCluster.ofSize(1)
                .with(Components.ALL)
                .settings("""
                        kafka: {startup: never}
                        deploy: {secrets-key: '%5$s'}
                        autoscale: {process: {enabled: true, first-port: 12500, last-port: 12999}}
                        peer: {tls: {certificate: '%2$s', key: '%3$s', authorities: '%4$s'}}
                        zookeeper: {listen: '0.0.0.0:%1$d', tls: {certificate: '%2$s', key: '%3$s'}}
                        """.formatted(
                                zooKeeperPort,
                                certificates.certificate("n1"),
                                certificates.key("n1"),
                                certificates.nodesAuthority(),
                                Files.writeString(folder.resolve("secrets.key"), "ab".repeat(32))))
                .start();
        commands = new ClusterCommands(cluster);
        Path file = Files.writeString(folder.resolve("shop.yaml"), """
                name: shop
                jobs:
                  print: {command: [env]}
                  foreign: {command: [env], secrets: [DUBBO_REGISTRY_ADDRESS]}
                """);
        commands.pipe("nacos://other:8848", "secret", "set", "DUBBO_REGISTRY_ADDRESS", "--app", "shop");
        commands.enableAccessControl();
        commands.done("apply " + file + " --user root");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void a_process_gets_the_settings_of_dubbo_and_of_tls_to_zookeeper() {
        String variables = commands.done("app run shop print --user root");
        // It is the process's own address if the runner isolates it, and otherwise the node's.
        String host = variables.replaceFirst("(?sm).*^HOST=(\\S+).*", "$1");

        assertThat(host).matches("[0-9.]+");
        assertThat(variables)
                .containsPattern("DUBBO_REGISTRY_ADDRESS=zookeeper://\\S+:" + zooKeeperPort + "\n")
                .contains("DUBBO_REGISTRY_GROUP=shop\n", "DUBBO_REGISTRY_USERNAME=app-shop\n")
                .contains("DUBBO_REGISTRY_PASSWORD=***\n")
                .containsPattern("JDK_JAVA_OPTIONS=.*trustStore=.* -Dzookeeper.client.secure=true")
                .contains("SPRING_CLOUD_CONSUL_DISCOVERY_HOSTNAME=" + host + "\n");
    }

    @Test
    void a_process_with_another_registry_does_not_send_its_token_there() {
        assertThat(commands.done("app run shop foreign --user root"))
                .contains("DUBBO_REGISTRY_ADDRESS=")
                .doesNotContain("DUBBO_REGISTRY_PASSWORD", "zookeeper.client.secure");
    }

    @Test
    void an_application_reads_the_configuration_of_its_own_services_only() {
        String token = commands.done("env --app shop --output dotenv --user root")
                .replaceFirst("(?s).*CONSUL_HTTP_TOKEN=(\\S+).*", "$1");
        int port = cluster.port(0, "registry");

        assertThat(Http.get(port, "/v1/kv/config/shop-web/color", "X-Consul-Token", token)
                        .statusCode())
                .isEqualTo(404);
        assertThat(Http.get(port, "/v1/kv/config/shopping/color", "X-Consul-Token", token)
                        .statusCode())
                .isEqualTo(403);
    }

    /** The server completes the handshake, so it has started. */
    @Test
    void a_client_that_uses_the_own_address_of_the_machine_starts_zookeeper() throws IOException {
        Optional<InetAddress> own = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst();
        assumeThat(own).as("an address that is not loopback").isPresent();
        SSLSocketFactory sockets = TlsFiles.clientSockets(certificates.nodesAuthority(), null, null);

        try (SSLSocket socket = (SSLSocket) sockets.createSocket(own.orElseThrow(), zooKeeperPort)) {
            socket.startHandshake();
        }
    }
}
