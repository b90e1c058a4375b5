package meridian.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code member recover} and {@code member update}, with spaces. {@code RecoveriesTest} has all components. */
@Tag("node")
@Timeout(180)
class SurvivorTest {
    private static final List<String> SPACES = List.of("default", "orders", "carts", "sharded");

    @AutoClose
    private final TestCluster cluster = TestCluster.inRegions("eu", "us", "ap")
            .with(ClusterCommands.REQUIRED)
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);

    private String at(int node) {
        return " --endpoints 127.0.0.1:" + cluster.port(node, "client");
    }

    @BeforeEach
    void createSpaces() {
        commands.done("space create orders --home eu");
        commands.done("space create carts --kind paxos");
        commands.done("space create sharded --sharded --split-at m --home eu");
        putEverywhere(0, "before");
    }

    private void putEverywhere(int node, String value) {
        for (String space : SPACES) {
            commands.until("kv put a-" + value + " " + value + " --space " + space + at(node), "OK");
            commands.until("kv put z-" + value + " " + value + " --space " + space + at(node), "OK");
        }
    }

    private void assertEverywhere(int node, String value) {
        for (String space : SPACES) {
            commands.until("kv get a-" + value + " --space " + space + at(node), "(?m)^" + value);
            commands.until("kv get z-" + value + " --space " + space + at(node), "(?m)^" + value);
        }
    }

    @Test
    void the_survivor_continues_and_the_others_stop_when_they_return() {
        assertThat(commands.fails("member recover n2 --accept-data-loss" + at(1)))
                .contains("A majority of the voters is running");
        assertEverywhere(1, "before");
        commands.done("status --wait 120");
        cluster.lose(0, 2);
        cluster.stop(1);
        cluster.startInBackground(1);
        commands.until("member recover n2" + at(1), "removes n1 and n3");

        assertThat(commands.fails("member recover n2" + at(1))).contains("space \"orders\"", "Nothing was changed");
        assertThat(commands.fails("member recover n1 --accept-data-loss" + at(1)))
                .contains("has reached n2");
        commands.done("member recover n2 --accept-data-loss" + at(1));

        assertEverywhere(1, "before");
        putEverywhere(1, "alone");
        assertThat(commands.done("member list" + at(1))).doesNotContain("n1", "n3", "not started");

        // Together they are a majority of the old members.
        cluster.startInBackground(0);
        cluster.startInBackground(2);
        Await.until(
                "both are fenced",
                () -> Files.exists(cluster.dataFolder(0).resolve("fenced"))
                        && Files.exists(cluster.dataFolder(2).resolve("fenced")));
        cluster.stop();
        cluster.start();

        int fourth = cluster.add();
        int fifth = cluster.add();
        commands.until("space list" + at(fourth), "(?s)\\A(?!.*(n1|n3))(.*? us 3 +any node){4}");
        cluster.stop(1);
        assertEverywhere(fifth, "alone");
    }

    @Test
    void the_cluster_follows_members_that_have_moved() {
        cluster.stop(2);
        cluster.move(2);
        cluster.start();
        commands.until("member list" + at(0), "n3 .*:" + cluster.port(2, "peer"));
        putEverywhere(2, "one");

        cluster.stop();
        IntStream.range(0, 3).forEach(cluster::move);
        IntStream.range(0, 3).forEach(cluster::startInBackground);
        commands.until("doctor" + at(0), "n1 has moved");
        assertThat(commands.done("member update n2 127.0.0.1:" + cluster.port(1, "peer") + at(0)))
                .contains("n2 is at");
        commands.done("member update n3 127.0.0.1:" + cluster.port(2, "peer") + at(0));
        cluster.start();
        putEverywhere(0, "all");

        // The files of n2 and n3 still have each other's old address.
        cluster.stop();
        cluster.startOnly(1, 2);
        assertEverywhere(1, "one");
        assertEverywhere(2, "all");
        assertThat(commands.done("member list" + at(1))).doesNotContain("not started");
    }
}
