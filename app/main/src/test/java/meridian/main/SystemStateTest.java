package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Base64;
import meridian.store.SystemKeys;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What clients do with their keys does not touch the state of the components. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SystemStateTest {
    @AutoClose
    private final TestCluster cluster;

    private final ClusterCommands commands;

    SystemStateTest(@TempDir Path backups) {
        cluster = TestCluster.ofSize(1)
                .with(Components.ALL)
                .settings("{backup: {to: {url: '" + backups
                        + "'}, every: 0s}, kafka: {startup: never}, cache: {durable: [d]}}")
                .start();
        commands = new ClusterCommands(cluster);
    }

    @Test
    void deleting_all_keys_leaves_backups_and_durable_cache_keys_intact() {
        commands.done("backup now");
        commands.done("cache set d1 kept");
        commands.done("kv put mine 1");
        assertThat(commands.pipe("", "kv", "get", "", "--prefix")).isEqualToIgnoringNewLines("mine1");

        commands.pipe("", "kv", "del", "", "--prefix", "--yes");
        assertThat(commands.pipe("", "kv", "get", "", "--prefix")).isEmpty();
        commands.done("backup now");
        assertThat(commands.done("cache get d1")).contains("kept");
    }

    @Test
    void the_election_api_does_not_reach_the_system_state() {
        commands.done("cache set d2 secret");
        String name =
                Base64.getEncoder().encodeToString(SystemKeys.key("cache/keys").array());
        assertThat(Http.post(cluster.port(0, "client"), "/v3/election/leader", "{\"name\": \"" + name + "\"}")
                        .body())
                .contains("no leader");
    }

    @Test
    void a_message_without_a_publisher_is_rejected() {
        assertThatThrownBy(() -> commands.pipe("", "kv", "txn", "--then", "send orders 17"))
                .hasMessageContaining("does not run Kafka");
    }
}
