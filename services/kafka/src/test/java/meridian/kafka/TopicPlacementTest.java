package meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Tag("long")
@Timeout(300)
class TopicPlacementTest {
    @Test
    void a_topic_stays_at_home_when_it_grows_and_when_a_member_is_removed() {
        try (TestCluster cluster = TestCluster.inRegions("us", "eu", "eu")
                .with(ClusterCommands.REQUIRED)
                .with(new KafkaComponent())
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("kafka topic create spread");
            commands.done("kafka topic create near --partitions 2 --home eu --survive none");
            commands.until("kafka topic describe near", "(?m)^1 ");
            commands.done("kafka topic alter near --partitions 6");
            commands.until("kafka topic describe near", "(?m)^5 ");

            cluster.remove(2, () -> commands.done("member remove n3"));

            assertThat(commands.done("export shop --all")).containsPattern("near:\\s+home: eu\\s+partitions: 6");
        }
    }
}
