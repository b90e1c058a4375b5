package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.base.Machine;
import meridian.cli.certificate.Certificates;
import meridian.cli.local.ClusterPlan;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.NodeFile;
import meridian.terminal.Terminal;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@Timeout(120)
class EnvTest {
    @Test
    void each_protocol_gets_the_tls_setting_of_its_own_port(@TempDir Path home) throws IOException {
        Certificates certificates = Certificates.in(home.resolve("data"), Machine.disk());
        certificates.create();
        certificates.issueNode("n1", List.of());
        List<NodeFile.Place> places = List.of(new NodeFile.Place("n1", "local", FreePorts.take(ClusterPlan.PORT_SPAN)));
        File file = LocalCluster.create(
                        home.resolve("data"), "", places, Optional.of(certificates), Components.ALL, Machine.disk())
                .nodes()
                .getFirst()
                .file()
                .toFile();
        JsonNode settings = NodeFile.YAML.readTree(file);
        settings.withObjectProperty("registry").remove("tls");
        NodeFile.YAML.writeValue(file, settings);
        Terminal terminal = new Terminal(Components.ALL);

        try (TestCluster _ = TestCluster.open(home, Components.ALL)) {
            terminal.execute(home, "env");
        }

        assertThat(terminal.out())
                .contains("rediss://")
                .containsPattern("CONSUL_HTTP_ADDR='?http://")
                .doesNotContain("CONSUL_CACERT");
    }
}
