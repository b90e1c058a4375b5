package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.cache.CacheComponent;
import meridian.cli.certificate.Certificates;
import meridian.cli.local.ClusterPlan;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.NodeFile;
import meridian.server.TlsFiles;
import meridian.terminal.ClusterCommands;
import meridian.terminal.Terminal;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@Tag("smoke")
@Timeout(120)
class EnvTest {
    @TempDir
    private Path home;

    private final Terminal terminal = new Terminal(Components.ALL);

    /** Creates the files of a node as {@code up --secure} does, and returns its configuration. */
    private File createSecureNode() {
        Certificates certificates = Certificates.in(home.resolve("data"), Machine.disk());
        certificates.create();
        certificates.issueNode("n1", List.of());
        List<NodeFile.Place> places = List.of(new NodeFile.Place("n1", "local", FreePorts.take(ClusterPlan.PORT_SPAN)));
        return LocalCluster.create(
                        home.resolve("data"), "", places, Optional.of(certificates), Components.ALL, Machine.disk())
                .nodes()
                .getFirst()
                .file()
                .toFile();
    }

    @Test
    void each_protocol_gets_the_tls_setting_of_its_own_port() throws IOException {
        File file = createSecureNode();
        JsonNode settings = NodeFile.YAML.readTree(file);
        settings.withObjectProperty("registry").remove("tls");
        NodeFile.YAML.writeValue(file, settings);

        try (TestCluster _ = TestCluster.open(home, Components.ALL)) {
            terminal.execute(home, "env");
        }

        assertThat(terminal.out())
                .contains("rediss://")
                .containsPattern("CONSUL_HTTP_ADDR='?http://")
                .doesNotContain("CONSUL_CACERT");
    }

    @Test
    void another_machine_gets_the_ports_that_the_node_reports(@TempDir Path elsewhere) {
        try (TestCluster cluster = TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(new CacheComponent())
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.enableAccessControl();
            String token = commands.done("token create --user anna").strip();
            terminal.set("MERIDIAN_TOKEN", token);

            terminal.execute(
                    elsewhere, "env", "--output", "spring", "--endpoints", "127.0.0.1:" + cluster.port(0, "client"));

            assertThat(terminal.out().lines())
                    .containsExactly(
                            "spring.data.redis.url=redis://anna:" + token + "@127.0.0.1:" + cluster.port(0, "cache"));
        }
    }

    @Test
    void a_port_requires_a_client_certificate_only_while_access_control_is_off() throws IOException {
        createSecureNode();
        Map<String, String> requests = Map.of(
                "cache", "GET key\r\n",
                "client", "GET /api/v1/user HTTP/1.1\r\nHost: localhost\r\n\r\n",
                "registry", "GET /v1/kv/key HTTP/1.1\r\nHost: localhost\r\n\r\n");
        try (TestCluster cluster = TestCluster.open(home, Components.ALL)) {
            assertThat(requests)
                    .allSatisfy((port, request) -> assertThatIOException()
                            .isThrownBy(() -> withoutCertificate(cluster.port(0, port), request)));

            terminal.set("MERIDIAN_NEW_PASSWORD", "secret");
            Stream.of("user add root", "user grant root root", "access on")
                    .forEach(line -> assertThat(terminal.execute(home, line.split(" ")))
                            .as(terminal::err)
                            .isZero());

            for (Map.Entry<String, String> request : requests.entrySet()) {
                assertThat(withoutCertificate(cluster.port(0, request.getKey()), request.getValue()))
                        .as(request.getKey())
                        .containsPattern("NOAUTH|HTTP/1.1 40[13]");
            }
        }
    }

    private String withoutCertificate(int port, String request) throws IOException {
        try (Socket socket = TlsFiles.clientSockets(home.resolve("data/certs/nodes-authority.crt"), null, null)
                .createSocket("127.0.0.1", port)) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String line = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
            return Optional.ofNullable(line).orElseThrow(EOFException::new);
        }
    }
}
