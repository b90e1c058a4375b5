package meridian.cli.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import meridian.base.Address;
import meridian.node.NodeConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewNodeTest {
    private static NodeConfig derive(String settings) throws IOException {
        String peer = "peer: {listen: '0.0.0.0:2380', tls: {certificate: n1.crt, key: n1.key, authorities: ca.crt}}\n";
        NodeConfig template = NodeConfig.read(peer + settings, Path.of(""), List.of());
        return NodeConfig.read(
                new NewNode(template, "n4", "10.0.0.4", "eu", "a").configuration(List.of(), Set.of()),
                Path.of(""),
                List.of());
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 127.0.0.1, 127.0.0.1", "0.0.0.0, 0.0.0.0, 10.0.0.4", "10.0.0.1, 10.0.0.4, 10.0.0.4"})
    void only_the_addresses_of_the_other_machine_are_replaced(String before, String after, String advertised)
            throws IOException {
        NodeConfig config = derive("node: {allow-insecure: true}\nmetrics: {listen: '" + before + ":81'}");
        assertThat(config.metrics().listen()).isEqualTo(new Address(after, 81));
        assertThat(config.cluster().self().orElseThrow().metrics()).isEqualTo("http://" + advertised + ":81");
    }

    @Test
    void an_alias_is_refused() {
        assertThatThrownBy(() -> derive("node: {region: &name eu}\ncluster: {name: *name}"))
                .hasMessageContaining("alias *name");
    }
}
