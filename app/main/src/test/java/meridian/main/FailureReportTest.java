package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.server.Refusal;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A component that does not work shows in the exit codes of {@code up}, {@code status} and {@code doctor}, and in the metrics. */
@Tag("node")
@Timeout(120)
class FailureReportTest {
    private static TestCluster start(String settings) {
        return TestCluster.ofSize(1).with(Components.ALL).settings(settings).start();
    }

    @Test
    void a_taken_port_is_reported_everywhere_until_it_is_free() throws IOException {
        int port = FreePorts.take(1);
        ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        try (other;
                TestCluster cluster = start("files: {listen: '127.0.0.1:" + port + "'}")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            assertThat(commands.fails("up"))
                    .contains("n1: files (failed): files.listen 127.0.0.1:" + port + " is in use");
            assertThat(commands.fails("status")).containsPattern("files +failed +n1 +files.listen");
            assertThat(commands.fails("doctor")).contains("CRITICAL: Files has failed on n1");
            assertThat(cluster.node(0).metrics().scrape())
                    .contains("meridian_component_state{component=\"files\"} 6.0");

            other.close();
            await(0, () -> commands.exitCode("up"));
            assertThat(commands.done("status")).containsPattern("files +idle +n1");
        }
    }

    @Test
    void a_taken_ntp_port_prevents_the_start() throws IOException {
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            assertThatThrownBy(() -> start("time: {servers: '127.0.0.1:1', listen: '" + address + "'}")
                            .close())
                    .cause()
                    .isInstanceOf(Refusal.class)
                    .hasMessageContaining(address)
                    .hasMessageContaining("in use");
        }
    }

    @Test
    void a_taken_port_in_the_gateway_file_prevents_the_start(@TempDir Path folder) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path file = Files.writeString(folder.resolve("edge.yaml"), gatewayOn(taken.getLocalPort()));
            assertThatThrownBy(() -> start("edge: {config: '" + file + "'}").close())
                    .cause()
                    .isInstanceOf(Refusal.class)
                    .hasMessageContaining("cannot listen on 127.0.0.1:" + taken.getLocalPort());
        }
    }

    @Test
    void a_taken_port_in_the_stored_gateway_configuration_is_reported() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestCluster cluster = start("edge: {key: gateway}")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("kv put gateway " + gatewayOn(taken.getLocalPort()));
            commands.until("status", "edge +failed +n1");
            assertThat(commands.fails("up")).contains("n1: edge (failed)");

            commands.done("kv put gateway " + gatewayOn(0));
            commands.until("status", "edge +ready +n1");
        }
    }

    /** Without spaces, so that it is one argument of a command. */
    private static String gatewayOn(int port) {
        return """
                {"listeners":{"web":{"address":"127.0.0.1:%d"}},"routes":[{"answer":{"text":"ok"}}]}""".formatted(port);
    }

    @Test
    void an_invalid_gateway_configuration_is_reported() {
        try (TestCluster cluster = start("edge: {key: gateway}")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            assertThat(commands.done("status")).containsPattern("edge +idle +n1");
            commands.done("kv put gateway nonsense");
            commands.until("status", "edge +failed +n1 +The configuration in the key of edge.key");
            assertThat(commands.fails("doctor")).contains("CRITICAL: Edge has failed on n1");
        }
    }
}
