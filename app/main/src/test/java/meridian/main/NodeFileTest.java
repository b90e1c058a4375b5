package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.NodeFile;
import meridian.node.LogLevel;
import meridian.node.NodeConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFileTest {
    private static final List<NodeFile.Place> PLACES =
            List.of(new NodeFile.Place("n1", "eu", 2379), new NodeFile.Place("n2", "us", 2389));

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    void a_generated_file_identifies_the_node_and_its_peers() {
        NodeConfig config = written("");

        assertThat(config.node().id().name()).isEqualTo("n2");
        assertThat(config.node().region()).isEqualTo("us");
        assertThat(config.node().data()).isEqualTo(folder.resolve("n2"));
        assertThat(config.client().listen()).isEqualTo(Address.parse("127.0.0.1:2389"));
        assertThat(config.peer().port().listen()).isEqualTo(Address.parse("127.0.0.1:2390"));
        assertThat(config.metrics().listen()).isEqualTo(Address.parse("127.0.0.1:2391"));
        assertThat(config.cluster().members())
                .extracting(member -> member.id().name() + " " + member.peer() + " " + member.client())
                .containsExactly("n1 127.0.0.1:2380 http://127.0.0.1:2379", "n2 127.0.0.1:2390 http://127.0.0.1:2389");
    }

    @Test
    void the_operators_settings_are_kept() {
        NodeConfig config = written("log: {level: debug}\ncluster: {name: orders}\nnode: {zone: a}\n");

        assertThat(config.log().level()).isEqualTo(LogLevel.DEBUG);
        assertThat(config.cluster().name()).isEqualTo("orders");
        assertThat(config.node().zone()).isEqualTo("a");
    }

    @Test
    void a_declared_port_is_the_usual_one_plus_the_nodes_offset() {
        assertThat(written("").text()).contains("127.0.0.1:9102", "127.0.0.1:6389", "127.0.0.1:9010");
    }

    private NodeConfig written(String settings) {
        return LocalCluster.create(folder, settings, PLACES, Components.ALL, Machine.disk())
                .node("n2")
                .config();
    }
}
