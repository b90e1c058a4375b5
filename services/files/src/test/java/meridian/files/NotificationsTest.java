package meridian.files;

import static meridian.testkit.Await.await;

import java.util.List;
import meridian.access.AccessKey;
import meridian.store.KeyValue;
import meridian.store.Outbox;
import meridian.store.Reply;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.TopicConfiguration;

@Tag("node")
class NotificationsTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new FilesComponent())
            .start();

    @Test
    void events_reach_the_outbox_before_and_after_a_split() {
        ClusterCommands commands = new ClusterCommands(cluster);
        commands.enableAccessControl();
        try (S3Client s3 = Sdk.client(
                cluster, AccessKey.of(commands.done("token create --user root").strip()))) {
            s3.createBucket(b -> b.bucket("box"));
            s3.putBucketNotificationConfiguration(b -> b.bucket("box")
                    .notificationConfiguration(c -> c.topicConfigurations(TopicConfiguration.builder()
                            .topicArn("news")
                            .eventsWithStrings("s3:ObjectCreated:*")
                            .build())));
            s3.putObject(b -> b.bucket("box").key("first"), RequestBody.empty());
            await(1, this::messages);

            commands.done("space split meridian-files --at d --user root");
            s3.putObject(b -> b.bucket("box").key("second"), RequestBody.empty());
            await(2, this::messages);
        }
    }

    private int messages() {
        return ((Reply.Done<List<KeyValue>>)
                        cluster.node(0).store().scan(Outbox.ALL, 10).join())
                .value()
                .size();
    }
}
