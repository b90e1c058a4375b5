package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.cluster.Survival;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Password;
import meridian.postgres.catalog.Spec;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Quorum;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Report;
import meridian.postgres.failover.Topology;
import meridian.postgres.verify.Corruption;
import org.junit.jupiter.api.Test;

/** A database on n1, n2 and n3, whose primary in epoch 5 is on n1. */
class HealthTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Position END = new Position(5, 100);

    private final Map<String, InstanceStatus> statuses = new HashMap<>();

    HealthTest() {
        primary(5, "n2", "n3");
        standby(replica("n2"), "");
        standby(replica("n3"), "");
    }

    @Test
    void it_is_ready_only_while_all_standbys_have_caught_up() {
        assertThat(summary()).isEqualTo("READY ");

        primary(5, "n2");

        assertThat(summary()).isEqualTo("SYNCING ");
    }

    @Test
    void a_failed_standby_is_named_even_if_the_primary_has_not_noticed() {
        standby(replica("n3"), "the disk is full");
        assertThat(summary()).isEqualTo("DEGRADED n3: the disk is full");

        statuses.remove("n3");
        assertThat(summary()).isEqualTo("DEGRADED n3: no response");
    }

    @Test
    void a_new_copy_on_the_node_of_a_voter_does_not_count_for_commits() {
        statuses.remove("n3");
        standby(new Replica("n2", "eu", "new copy"), "");
        primary(5, "new copy");

        assertThat(summary()).isEqualTo("UNAVAILABLE commits wait for 1 standby; n3: no response");
    }

    @Test
    void the_primary_of_an_earlier_epoch_does_not_count() {
        primary(4, "n2", "n3");

        assertThat(summary()).startsWith("UNAVAILABLE a failover needs the intact data of 2 of n1");
    }

    @Test
    void a_damaged_primary_hands_over_only_to_a_standby_that_has_what_it_lacks() {
        Corruption lacking = new Corruption(Corruption.Kind.INCOMPLETE, "it lacks a page", List.of("n3"));
        Report report = new Report(replica("n1"), 5, Report.Role.PRIMARY, END, 3, List.of("n2", "n3"), List.of());
        statuses.put("n1", new InstanceStatus(report, "primary", "", "", 1, null, 0, false, null, lacking));

        assertThat(health().evidence(END).damaged()).containsExactlyInAnyOrder("n1", "n2");
    }

    private static Replica replica(String node) {
        return new Replica(node, "eu", node);
    }

    private void primary(long epoch, String... caughtUp) {
        Report report = new Report(replica("n1"), epoch, Report.Role.PRIMARY, END, 3, List.of(caughtUp), List.of());
        statuses.put("n1", new InstanceStatus(report, "primary", "", "", 1, null, 0, false, null, null));
    }

    private void standby(Replica replica, String error) {
        Report report = new Report(replica, 5, Report.Role.STANDBY, END);
        statuses.put(replica.node(), new InstanceStatus(report, "standby", error, "", 1, 0L, 0, false, null, null));
    }

    private Health health() {
        Quorum quorum = Quorum.of(NODES.stream().map(HealthTest::replica), Survival.ZONE);
        Topology topology = new Topology(5, true, replica("n1"), "", quorum, quorum, 3, null);
        Database database = new Database(
                "shop", "shop-1", new Password("secret"), 17, null, Spec.usual("eu", Survival.ZONE), NODES, topology);
        return new Health(database, statuses);
    }

    private String summary() {
        SqlApi.Status status = health().status(List.of(), List.of());
        return status.state().name() + " " + status.reason();
    }
}
