package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what other users of the machine cannot do while access control is off. */
@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OwnerSecretTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(Components.ALL)
            .settings("kafka: {startup: never}")
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);

    @BeforeAll
    void addRoot() {
        // Even without users, a snapshot contains the secrets of the components.
        assertThat(ClusterCommands.failsWithoutSecret(
                        cluster, "snapshot save " + cluster.home().resolve("empty")))
                .contains("owner's secret");
        commands.done("user add root");
        commands.done("user grant root root");
        commands.done("token create --user root");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user add eve",
                "user password root",
                "token create --user root",
                "flow connection set x postgres://eve@127.0.0.1:1/x",
                "snapshot save HOME/snapshot",
                "access on"
            })
    void what_leads_to_running_code_needs_the_secret(String line) {
        assertThat(ClusterCommands.failsWithoutSecret(
                        cluster, line.replace("HOME", cluster.home().toString())))
                .contains("owner's secret");
    }

    @Test
    void java_functions_need_the_secret() throws IOException {
        Path file = Files.writeString(cluster.home().resolve("pipeline.yaml"), """
                name: p
                functions: {f: {jar: 's3://jars/f.jar', class: F}}
                sources: {a: {topic: a, columns: {n: int}}}
                sinks: {b: {from: a, topic: b}}
                """);

        assertThat(ClusterCommands.failsWithoutSecret(cluster, "flow run " + file))
                .contains("owner's secret");
    }

    @Test
    void other_clients_log_in_with_the_secret_until_the_node_restarts() {
        String login = "{\"name\":\"root\",\"password\":\"%s\"}"
                .formatted(commands.done("access secret").strip());
        int port = cluster.port(0, "client");
        assertThat(Http.post(port, "/v3/auth/authenticate", login).body()).contains("\"token\"");

        cluster.restart(0);

        assertThat(Http.post(port, "/v3/auth/authenticate", login).body()).contains("not enabled");
    }

    @Test
    void with_access_control_the_secret_is_no_login() {
        commands.done("access on");
        try {
            assertThat(commands.fails("user add eve")).contains("log in with --user");
        } finally {
            commands.done("access off --user root");
        }
    }
}
