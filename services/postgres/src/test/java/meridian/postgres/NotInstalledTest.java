package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NotInstalledTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new PostgresComponent())
            .settings("postgres: {binaries: [nowhere]}")
            .start();

    @Test
    void create_says_what_to_install() {
        assertThat(new ClusterCommands(cluster).fails("sql create shop")).contains("apt install postgresql");
    }

    @Test
    void without_a_database_the_port_stays_free() {
        assertThatThrownBy(() -> Databases.connect(cluster.port(0, "postgres"), "shop", "any", ""))
                .hasRootCauseInstanceOf(ConnectException.class);
    }
}
