package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.component.Component;
import meridian.component.PortSpec;
import meridian.node.NodeConfig;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Checks the chart's default values. The nightly stage {@code kubernetes} installs the chart. */
class HelmChartTest {
    private static final Path VALUES = Path.of("../../packaging/helm/meridian/values.yaml");

    /** Jackson's own parser does not resolve aliases. */
    private static JsonNode values() throws IOException {
        return new ObjectMapper().valueToTree(new Yaml().load(Files.readString(VALUES)));
    }

    @Test
    void each_pod_gets_a_configuration_that_a_node_accepts() throws IOException {
        JsonNode values = values();
        int replicas = values.path("replicas").asInt();
        for (int number = 0; number < replicas; number++) {
            String pod = "shop-" + number;
            String text = values.path("config")
                    .toString()
                    .replace("${env:RELEASE}", "shop")
                    .replace("${env:PEERS}", "shop-peers.default.svc")
                    .replace("${env:POD_NAME}", pod);

            NodeConfig config = NodeConfig.read(text, Path.of("/etc/meridian"), Components.ALL);

            assertThat(config.node().id().name()).isEqualTo(pod);
            assertThat(config.cluster().members()).hasSize(replicas);
            assertThat(config.client().tls().orElseThrow().certificate())
                    .hasToString("/etc/meridian/certificates/" + pod + ".crt");
        }
    }

    @Test
    void every_declared_port_is_configured_and_exposed() throws IOException {
        JsonNode values = values();
        for (Component<?> component : Components.ALL) {
            for (PortSpec port : component.ports()) {
                assertThat(values.path("config")
                                .path(component.name())
                                .path(port.key())
                                .asText())
                        .as(component.name())
                        .isEqualTo("0.0.0.0:" + port.usual());
                assertThat(values.path("ports").findValuesAsText("port")).contains(Integer.toString(port.usual()));
            }
        }
    }
}
