package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import meridian.terminal.ClusterCommands;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class ApplyRestartTest {
    @Test
    void apply_continues_when_its_node_has_restarted() throws Exception {
        try (AppCluster app = new AppCluster("", "", "eu")) {
            app.version("one");
            Path file = app.file(AppCluster.web("").replace("watch: 0s", "watch: 3s"));
            ClusterCommands user = new ClusterCommands(app.cluster);
            FutureTask<Integer> apply = new FutureTask<>(() -> user.exitCode("apply " + file));
            Thread.startVirtualThread(apply);
            Await.until("the release is watched", () -> user.err().contains("watching"));

            app.cluster.restart(0);

            assertThat(apply.get()).as(user.err()).isZero();
            assertThat(user.err()).contains("n1 has stopped during the run");
            assertThat(app.instances("web")).hasSize(1);
        }
    }
}
