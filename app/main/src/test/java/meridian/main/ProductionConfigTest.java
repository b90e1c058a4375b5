package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import meridian.component.Component;
import meridian.kafka.KafkaComponentConfig;
import meridian.node.NodeConfig;
import org.junit.jupiter.api.Test;

class ProductionConfigTest {
    private static final Path FOLDER = Path.of("/etc/meridian");

    private static NodeConfig read(String yaml) {
        return NodeConfig.read(yaml, FOLDER, Components.ALL);
    }

    private static List<String> beyondLoopback(NodeConfig config) {
        return config.components().stream()
                .filter(each ->
                        each.port().filter(port -> !port.listen().isLoopback()).isPresent())
                .map(each -> each.component().name())
                .toList();
    }

    @Test
    void no_port_for_data_is_public_unless_it_is_opened() {
        NodeConfig config = read("production: {host: n1.example.org}");

        assertThat(beyondLoopback(config)).containsExactly("client", "kafka");
        assertThat(config.components())
                .filteredOn(each -> each.config() instanceof KafkaComponentConfig kafka && !kafka.isPublic())
                .hasSize(1);
        assertThat(config.components().stream().flatMap(each -> each.port().stream()))
                .allMatch(port -> port.tls().isPresent());
        assertThat(config.peerAddress()).hasToString("n1.example.org:2380");
        assertThat(config.encryption()).isPresent();
    }

    @Test
    void each_port_can_be_opened_and_then_has_tls() {
        for (Component<?> component : Components.ALL) {
            if (!component.ports().isEmpty()) {
                NodeConfig config = read("production: {host: n1, open: %s}".formatted(component.name()));
                assertThat(beyondLoopback(config)).contains(component.name());
                assertThat(config.openPorts()).isEmpty();
            }
        }
    }

    @Test
    void the_file_overrides_single_defaults() {
        NodeConfig config = read("""
                node: {id: n2, stop-timeout: 5s}
                production: {host: n2}
                client: {listen: "10.0.0.2:7000"}
                encryption: {key-command: fetch-key}
                edge: {https: false}
                """);

        assertThat(config.node().zone()).isEqualTo("n2");
        assertThat(config.node().stopTimeout()).hasSeconds(5);
        assertThat(config.client().url()).isEqualTo("https://10.0.0.2:7000");
        assertThat(config.encryption().orElseThrow().masterKeys().file()).isEmpty();
    }

    @Test
    void a_mistake_is_reported_with_its_line() {
        assertThatThrownBy(() -> read("production:\n  host: n1\n  open: [postgress]"))
                .hasMessageContainingAll("3", "Did you mean \"postgres\"?");
    }
}
