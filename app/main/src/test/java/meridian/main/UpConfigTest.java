package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class UpConfigTest {
    @Test
    void new_settings_for_a_running_cluster_are_refused() throws IOException {
        try (TestCluster cluster =
                TestCluster.ofSize(1).with(ClusterCommands.REQUIRED).start()) {
            Path file = Files.writeString(cluster.home().resolve("settings.yaml"), "spaces: {max: 3}");

            assertThat(new ClusterCommands(cluster).fails("up --config " + file))
                    .contains("n1 is running with other settings");
        }
    }
}
