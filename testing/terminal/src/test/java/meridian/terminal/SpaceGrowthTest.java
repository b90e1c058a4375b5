package meridian.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Timeout(300)
class SpaceGrowthTest {
    @Test
    void spaces_from_a_single_node_survive_it_once_the_cluster_has_three() {
        try (TestCluster cluster =
                TestCluster.ofSize(1).with(ClusterCommands.REQUIRED).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            Map<String, String> spaces = Map.of("plain", "", "bank", " --sharded", "flags", " --kind paxos");
            spaces.forEach((name, options) -> {
                commands.done("space create " + name + options);
                commands.done("kv put key kept --space " + name);
            });

            cluster.add();
            cluster.add();
            commands.done("status --wait 120");
            cluster.stop(0);

            spaces.keySet()
                    .forEach(name -> assertThat(commands.done("kv get key --space " + name))
                            .contains("kept"));
        }
    }
}
