package meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.net.LinkShape;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A controller adds itself to Kafka's quorum for as long as it runs, even after its member was removed. */
@Tag("node")
@Tag("long")
@Timeout(400)
class ControllerQuorumTest {
    private static final Duration SHUTDOWN = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private TestCluster cluster;
    private ClusterCommands commands;
    private Admin admin;

    @BeforeEach
    void start_four_controllers() {
        cluster = TestCluster.ofSize(4)
                .with(ClusterCommands.REQUIRED)
                .with(new KafkaComponent())
                .start();
        commands = new ClusterCommands(cluster);
        commands.done("kafka topic list");
        commands.done("status --wait 300");
        admin = Admin.create(KafkaClients.settings(cluster.port(0, "kafka")));
        Await.until("four voters", TIMEOUT, () -> voters().size() == 4);
    }

    @AfterEach
    void close() {
        admin.close();
        cluster.close();
    }

    private List<QuorumInfo.ReplicaState> voters() {
        return admin.describeMetadataQuorum()
                .quorumInfo()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .voters();
    }

    @Test
    void a_member_that_is_slow_to_stop_does_not_stay_a_voter() {
        cluster.remove(3, () -> {
            commands.done("member remove n4");
            LockSupport.parkNanos(SHUTDOWN.toNanos());
        });

        commands.done("status --wait 120");
        assertThat(voters()).hasSize(3);
    }

    @Test
    void nor_does_one_that_has_missed_its_removal() {
        List.of(0, 1, 2).forEach(node -> cluster.node(node).links().shape(new NodeId("n4"), LinkShape.severed()));
        Await.until(
                "it is down",
                () -> cluster.node(0).cluster().nodes(ClusterMember::isAlive).size() == 3);
        cluster.remove(3, () -> {
            commands.done("member remove n4 --now");
            // The simulated cut applies only to registered brokers, so it ends for this one.
            Await.until("it has lost its vote", TIMEOUT, () -> voters().size() == 3);
            Await.until("it has joined again", TIMEOUT, () -> voters().size() == 4);
        });

        commands.done("status --wait 120");
        assertThat(voters()).hasSize(3);
    }
}
