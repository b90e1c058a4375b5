package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Timeout(240)
class ApplicationGrowthTest {
    private static void apply(ClusterCommands commands, String file) {
        commands.pipe(file, "apply", "-");
    }

    @Test
    @Tag("long")
    void an_application_from_one_node_survives_its_loss_after_two_have_joined() {
        String file = "{name: shop, databases: {shop: }, topics: {orders: }, buckets: {photos: }, spaces: {carts: }}";
        try (TestCluster cluster =
                TestCluster.inRegions("eu").with(Components.ALL).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            apply(commands, file);
            assertThat(commands.pipe(file, "diff", "-")).isEmpty();
            assertThat(commands.pipe(commands.done("export shop"), "diff", "-")).isEmpty();

            cluster.addIn("us");
            cluster.addIn("ap");

            commands.until("doctor", "cannot use the new regions yet");
            commands.until("sql show shop", "(?s)(?=.*\\bn2\\b)(?=.*\\bn3\\b)");
            commands.until("region list", "(?s)\\A(?!.*(stops|unknown)).*eu +\\d+ resources +continues +none");
            commands.done("status --wait 120");
            apply(commands, file);
            assertThat(commands.done("app list")).containsPattern("shop +eu +region");
            assertThat(commands.run("doctor")).doesNotContain("new regions");
            assertThat(commands.pipe(commands.done("export shop"), "diff", "-")).isEmpty();

            cluster.kill(0);
            String survivor = " --endpoints 127.0.0.1:" + cluster.port(1, "client");
            commands.until("sql list" + survivor, "shop .* n[23] ");
            commands.until("kv put greeting hello --space carts" + survivor, "OK");
        }
    }

    @Test
    void a_deleted_application_is_erased_when_its_time_is_over() {
        try (TestCluster cluster = TestCluster.ofSize(1)
                .with(Components.ALL)
                .settings("cluster: {keep-deleted: 2s}")
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            apply(commands, "{name: shop, spaces: {carts: }}");

            commands.done("app delete shop --yes");

            assertThat(commands.done("space list")).contains("carts");
            commands.until("space list", "(?s)\\A(?!.*carts)");
            commands.until("app deleted", "(?s)\\A(?!.*shop)");
        }
    }
}
