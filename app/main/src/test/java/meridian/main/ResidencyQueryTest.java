package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** It needs the workers. */
@Tag("process")
class ResidencyQueryTest {
    @Test
    void a_query_that_has_moved_returns_no_strict_source_through_another_region() {
        try (TestCluster cluster = TestCluster.inRegions("eu", "us")
                .with(Components.ALL)
                .settings("flow: {workers: '%s'}".formatted(MarkedShop.WORKERS))
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("space create loose --residency eu --survive none");
            commands.done("space create strict --residency eu --residency-strict --survive none");
            commands.done("kv put --space loose a green");
            commands.done("kv put --space strict a blue");
            String inUs = " --endpoints 127.0.0.1:" + cluster.port(1, "client");

            assertThat(commands.done("query from'keys://loose/'" + inUs)).contains("green");
            // The first source that the worker asks for makes the query move.
            for (String sql :
                    List.of("from'keys://loose/'a,'keys://strict/'b", "from'keys://strict/'a,'keys://loose/'b")) {
                assertThat(commands.done("query " + sql)).contains("green", "blue");
                assertThat(commands.fails("query " + sql + inUs)).contains("is strict: use a node in eu");
            }
        }
    }
}
