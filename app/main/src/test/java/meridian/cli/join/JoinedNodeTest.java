package meridian.cli.join;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import meridian.main.Components;
import meridian.node.NodeConfig;
import org.junit.jupiter.api.Test;

class JoinedNodeTest {
    @Test
    void it_serves_with_tls_all_protocols_that_its_template_does_not_mention() throws IOException {
        String tls = "tls: {certificate: n1.crt, key: n1.key, authorities: ca.crt}";
        NodeConfig template = NodeConfig.read("""
                peer: {listen: '0.0.0.0:2380', %1$s}
                client: {listen: '0.0.0.0:2379', %1$s}
                cache: {listen: '127.0.0.1:6379'}
                """.formatted(tls), Path.of(""), Components.ALL);

        NodeConfig joined = NodeConfig.read(
                new NewNode(template, "n2", "n2", "us", "a").configuration(List.of(), Set.of()),
                Path.of(""),
                Components.ALL);

        assertThat(joined.components())
                .filteredOn(each -> each.port()
                        .filter(port -> port.listen().isLoopback() || port.tls().isEmpty())
                        .isPresent())
                .map(each -> each.component().name())
                .containsExactly("cache");
    }
}
