package meridian.main;

import static meridian.testcluster.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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
