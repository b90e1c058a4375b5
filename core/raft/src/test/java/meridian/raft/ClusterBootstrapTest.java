package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.base.NodeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@Tag("smoke")
class ClusterBootstrapTest {
    private static final int ROUNDS = 3;

    private final Switchboard switchboard = new Switchboard();

    @TempDir
    Path folder;

    private static Member member(String name, long incarnation) {
        Address address = new Address("127.0.0.1", Integer.parseInt(name.substring(1)));
        return new Member(new NodeId(name), incarnation, address, "http://" + name, "http://metrics-" + name, false);
    }

    private static List<Member> members(long incarnation) {
        return List.of(member("n1", 1), member("n2", incarnation), member("n3", incarnation));
    }

    private RaftConfig config(Member self) {
        return RaftConfig.of(folder.resolve(self.node().name()), "test", self, members(2));
    }

    private ClusterBootstrap start(Member self) {
        ClusterBootstrap bootstrap = new ClusterBootstrap(
                switchboard.connect(self.node()), config(self), new Ledger(folder.resolve("ledger")), Machine.disk());
        bootstrap.start();
        return bootstrap;
    }

    private static FutureTask<List<Member>> decide(ClusterBootstrap bootstrap) {
        FutureTask<List<Member>> decision = new FutureTask<>(bootstrap::decide);
        Thread.ofPlatform().daemon().start(decision);
        return decision;
    }

    @Test
    void no_node_bootstraps_while_a_node_with_data_is_still_starting() throws Exception {
        Machine.disk().createFolders(config(member("n1", 1)).groupFolder());
        ClusterBootstrap starting = start(member("n1", 1));
        ClusterBootstrap second = start(member("n2", 2));
        ClusterBootstrap third = start(member("n3", 2));
        List<FutureTask<List<Member>>> decisions = List.of(decide(second), decide(third));
        Cluster.await(
                "the others have asked it again and again, or gone on without it",
                () -> decisions.stream().anyMatch(FutureTask::isDone)
                        || switchboard.sent(RaftServices.INTRODUCE, new NodeId("n1")) >= 2 * ROUNDS);
        assertThat(decisions).noneMatch(FutureTask::isDone);
        starting.belongsTo(members(1));
        for (FutureTask<List<Member>> decision : decisions) {
            assertThat(decision.get())
                    .as("a learner beside the members")
                    .filteredOn(Member::learner)
                    .hasSize(1);
        }
        assertThat(second.joins()).isTrue();
    }

    /** The node's configuration lists only itself, as when a cluster begins with one node. */
    private ClusterBootstrap startAlone(long incarnation) {
        Member self = new Member(
                new NodeId("n1"), incarnation, new Address("192.0.2.1", 1), "http://n1", "http://metrics-n1", false);
        RaftConfig config = RaftConfig.of(folder.resolve("n1"), "test", self, List.of(self));
        ClusterBootstrap bootstrap = new ClusterBootstrap(
                switchboard.connect(self.node()), config, new Ledger(folder.resolve("ledger")), Machine.disk());
        bootstrap.start();
        return bootstrap;
    }

    @Test
    void the_first_node_of_a_grown_cluster_rejoins_it_after_losing_its_data() throws Exception {
        start(member("n2", 2)).belongsTo(members(2));

        ClusterBootstrap first = startAlone(7);

        assertThat(decide(first).get()).hasSize(3);
        assertThat(first.joins()).isTrue();
    }

    @Test
    void the_first_node_waits_for_a_member_that_has_not_connected_yet() throws Exception {
        switchboard.afterListingPeers(() -> start(member("n2", 2)).belongsTo(members(2)));

        assertThat(decide(startAlone(7)).get()).hasSize(3);
    }

    @Test
    void a_single_initial_member_bootstraps_without_a_node_that_waits_to_join() throws Exception {
        start(member("n2", 2));

        assertThat(decide(startAlone(1)).get()).extracting(Member::node).containsExactly(new NodeId("n1"));
    }

    @Test
    void a_learner_has_joined() {
        Member self = member("n2", 2);
        Machine.disk().replace(folder.resolve("n2").resolve("joining"), new byte[0]);
        ClusterBootstrap bootstrap = start(self);
        assertThat(bootstrap.joins()).isTrue();
        bootstrap.belongsTo(List.of(member("n1", 1), self.asLearner()));
        assertThat(bootstrap.joins()).isFalse();
    }
}
