package meridian.cli;

import static meridian.cli.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import meridian.base.Machine;
import meridian.cli.local.ClusterPlan;
import meridian.client.KeyRange;
import meridian.client.Listing;
import meridian.client.Meridian;
import meridian.client.ReadOptions;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The life of a space on three nodes in three regions. */
@Tag("node")
@Timeout(300)
class SpacesTest extends ClusterCommands {
    private static final String K = "{\"key\": \"aw==\"}";

    private final int port = FreePorts.take(3 * ClusterPlan.PORT_STEP);

    @Test
    void a_space_is_made_used_and_deleted() {
        try (RunningCluster cluster = new RunningCluster(home, "links: {shaping-allowed: true}", "eu", "us", "ap")) {
            until("region list", "(?s)ap +1 of 1.*eu +1 of 1.*us +1 of 1");
            until("space create orders --home us --survive zone", "us needs nodes in 3 zones");
            until("space create orders --home us --port " + port, "orders");
            until("space list", "orders +us +region +n2 us +ap 1, eu 1, us 1 +any region");
            keysStayInTheirSpace(cluster);
            itOutlivesItsHome(cluster);
            aLostReplicaComesBack(cluster);
            itsNameCanBeUsedAgain(cluster);
            rolesGrantEachSpaceByItself(cluster);
        }
    }

    private void keysStayInTheirSpace(RunningCluster cluster) {
        done("kv put k default");
        done("kv put k mine --space orders");
        assertThat(done("kv get k")).contains("default");
        assertThat(done("kv get k --endpoints 127.0.0.1:" + (port + 20))).contains("mine");
        assertThat(done("member list --endpoints 127.0.0.1:" + port)).contains(":" + (port + 10));
        assertThat(run("kv get k --space other")).contains("there is no space other");
        assertThat(run("kv get k --max-age soon")).contains("such as 500ms");
        done("lock l --space orders -- true");
        try (Meridian client =
                Meridian.builder("127.0.0.1:" + cluster.port(2)).space("orders").connect()) {
            Listing found = client.kv().list(KeyRange.prefix("k"), ReadOptions.DEFAULT.maxAge(Duration.ofMinutes(1)));
            assertThat(found.entries()).singleElement().asString().contains("mine");
            assertThat(found.age()).hasValueSatisfying(age -> assertThat(age).isPositive());
        }
    }

    private void itOutlivesItsHome(RunningCluster cluster) {
        cluster.cut(1, true);
        done("kv put k later --space orders");
        until("space list", "orders +us +region +n[13] .*us 0 of 1 +nothing");
        HttpResponse<String> old = RunningCluster.post(
                cluster.port(1), "/v3/kv/range", K, "meridian-space", "orders", "meridian-max-age", "any");
        assertThat(old.body()).contains("bWluZQ==");
        assertThat(old.headers().firstValue("meridian-age")).isPresent();
        assertThat(RunningCluster.post(port + 10, "/v3/kv/range", K, "meridian-max-age", "500ms")
                        .statusCode())
                .isEqualTo(503);
        cluster.cut(1, false);
        done("space alter default --home ap");
        until("space list", "(?s)default +ap +- +n3 ap.*orders +us +region +n2 us");
    }

    private void aLostReplicaComesBack(RunningCluster cluster) {
        cluster.stop();
        Machine.disk().delete(home.resolve("data/n2/spaces"));
        cluster.start();
        until("space list", "orders +us +region +n2 us +ap 1, eu 1, us 1 +any region");
        assertThat(done("kv get k --endpoints 127.0.0.1:" + (port + 10))).contains("later");
    }

    private void itsNameCanBeUsedAgain(RunningCluster cluster) {
        cluster.cut(1, true);
        until("space delete orders", "Deleted|no space");
        await(false, () -> Machine.disk().exists(home.resolve("data/n1/spaces/1")));
        until("space create orders --home eu --survive none", "may still be served by \\[n2]");
        cluster.cut(1, false);
        until("space create orders --home eu --survive none", "(?m)^orders |orders already");
        assertThat(done("kv get k --space orders")).isEmpty();
        until("space show orders", "n1 +eu +leader +yes");
    }

    private void rolesGrantEachSpaceByItself(RunningCluster cluster) {
        turnAccessOn("readwrite k --on space:orders", "readwrite d");
        assertThat(RunningCluster.post(cluster.port(0), "/v3/kv/range", K, "meridian-space", "orders")
                        .body())
                .contains("user name is empty");
        done("kv put k v --space orders --user anna");
        for (String line : List.of(
                "kv put k v",
                "kv put d v --space orders",
                "space delete orders",
                "space create more",
                "space alter default --home eu")) {
            until(line + " --user anna", "permission denied");
        }
        assertThat(run("space list")).contains("user name is empty");
        done("role revoke clerk k --on space:orders --user root");
        assertThat(run("kv put k v --space orders --user anna")).contains("permission denied");
    }
}
