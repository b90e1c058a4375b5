package meridian.postgres;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import meridian.base.Bytes;
import meridian.cluster.Cluster;
import meridian.cluster.SystemState;
import meridian.postgres.failover.Replica;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("process")
@Timeout(180)
class PlacementTest {
    @AutoClose
    private final Databases shop =
            new Databases(TestCluster.inRegions("eu", "us", "ap", "ap"), "failback-after: 1s, replace-after: 3s");

    @Test
    void the_primary_follows_the_home() {
        shop.commands.done("sql set shop --home us");

        await(1, shop::ready);
        shop.commands.until("region list", "(?m)^us +[0-9]+ resources +continues");
        assertThat(shop.commands.done("region list --output json")).contains("database shop");
        assertThat(shop.commands.done("region list")).doesNotContain("database shop");
    }

    @Test
    void create_waits_for_a_node_that_has_not_announced_its_region() {
        SystemState members = new SystemState(shop.cluster.node(0).group(), Cluster.STATE);
        // As after its first start. The node announces its site within a second.
        members.update(txn -> txn.delete(Bytes.utf8("sites/n2")));

        shop.commands.done("sql create early");

        assertThat(shop.commands.done("sql show early")).containsPattern("n2 +us");
    }

    @Test
    void the_replica_of_a_lost_node_is_recreated_in_its_region() {
        int lost = shop.health(0).database().nodes().contains("n3") ? 2 : 3;

        shop.cluster.stop(lost);

        assertThat(shop.voters()).map(Replica::node).containsExactly("n1", "n2", lost == 2 ? "n4" : "n3");
        // Its own quorum would remain, but a failover needs three of the four members.
        shop.commands.until("region list", "database shop +stops +none +depends on space default");
    }
}
