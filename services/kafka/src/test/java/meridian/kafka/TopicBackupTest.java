package meridian.kafka;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.base.Machine;
import meridian.component.PendingRestore;
import meridian.kafka.backup.GroupBackup;
import meridian.kafka.backup.TopicSource;
import meridian.kafka.broker.MessageReader;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.MemoryBackup;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import meridian.testkit.OlderCopy;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Tag("long")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TopicBackupTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new KafkaComponent())
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);

    @AutoClose
    private final Admin admin = Admin.create(settings());

    private Map<String, Object> settings() {
        return KafkaClients.settings(cluster.port(0, "kafka"));
    }

    /** Its first and end offsets, its settings and its committed messages. */
    private List<Object> content(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                MessageReader.consumerSettings(settings()), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            long end = Collections.max(consumer.endOffsets(List.of(partition)).values());
            List<Object> content = new ArrayList<>(List.of(
                    consumer.position(partition),
                    end,
                    TopicSource.settings(
                            admin,
                            new ConfigResource(ConfigResource.Type.TOPIC, topic),
                            ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)));
            while (consumer.position(partition) < end) {
                consumer.poll(KafkaClients.POLL)
                        .forEach(each -> content.add(List.of(
                                each.offset(),
                                each.timestamp(),
                                Arrays.toString(each.key()),
                                Arrays.toString(each.value()),
                                each.headers())));
            }
            return content;
        }
    }

    @Test
    void a_topic_whose_restore_has_failed_does_not_block_the_others() throws Exception {
        KafkaClients.createTopic(commands, "whole");
        KafkaClients.createTopic(commands, "partial");
        cluster.stop();
        Machine.disk().replace(cluster.dataFolder(0).resolve(PendingRestore.FILE), new byte[0]);
        cluster.start();
        PendingRestore restore = cluster.node(0).restore();
        try {
            restore.limitTo(List.of("topic partial"));

            assertThat(KafkaClients.read(settings(), "whole")).isEqualTo("1");
            assertThatThrownBy(() -> KafkaClients.read(settings(), "partial"))
                    .isInstanceOf(TopicAuthorizationException.class);
        } finally {
            restore.finish();
        }
        Await.until(
                "the topic is served",
                () -> admin.listTopics()
                        .names()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join()
                        .contains("partial"));
    }

    @Test
    void a_backup_does_not_reuse_lost_messages_whose_offsets_were_used_again() throws Exception {
        commands.done("kafka topic create reused --partitions 1");
        cluster.stop();
        OlderCopy empty = OlderCopy.take(cluster.dataFolder(0), cluster.home().resolve("older"));
        MemoryBackup backups = new MemoryBackup("topic");
        for (String value : List.of("lost", "new")) {
            cluster.stop();
            empty.revert();
            cluster.start();
            try (KafkaProducer<String, String> producer = KafkaClients.producer(settings())) {
                IntStream.range(0, 40_000).forEach(_ -> producer.send(new ProducerRecord<>("reused", value)));
            }
            backups.take(cluster.node(0));
        }

        backups.restore(cluster.node(0), "reused", "reused-copy");

        assertThat(content("reused-copy")).hasSize(40_003).isEqualTo(content("reused"));
    }

    @Test
    void committed_messages_keep_their_offsets_across_gaps() throws Exception {
        commands.done("kafka topic create gaps --partitions 1 --set max.message.bytes=2000");
        Map<String, Object> transactional = settings();
        transactional.put("transactional.id", "t");
        try (KafkaProducer<String, String> producer = KafkaClients.producer(transactional)) {
            producer.initTransactions();
            for (int i = 0; i < 6; i++) {
                producer.beginTransaction();
                ProducerRecord<String, String> message = new ProducerRecord<>("gaps", "k" + i, i == 2 ? null : "");
                message.headers().add("binary", new byte[] {-1}).add("none", null);
                producer.send(message).get();
                if (i % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        admin.deleteRecords(Map.of(new TopicPartition("gaps", 0), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();
        List<Object> original = await(
                "the last marker", () -> content("gaps"), found -> found.get(1).equals(12L));

        new MemoryBackup("topic").take(cluster.node(0)).restore(cluster.node(0), "gaps", "gaps-copy");

        assertThat(original).hasSize(5);
        await(original, () -> content("gaps-copy"));
    }

    @Test
    void a_deleted_queue_returns_with_the_offsets_of_its_groups() throws Exception {
        commands.done("kafka queue create jobs");
        commands.pipe("1\n2\n3\n", "kafka", "topic", "produce", "jobs");
        TopicPartition partition = new TopicPartition("jobs", 0);
        admin.alterConsumerGroupOffsets("audit", Map.of(partition, new OffsetAndMetadata(2, "note")))
                .all()
                .get();
        admin.alterShareGroupOffsets("jobs", Map.of(partition, 1L)).all().get();
        Supplier<Set<GroupBackup>> groups =
                () -> Set.copyOf(GroupBackup.readAll(admin).getOrDefault("jobs", List.of()));
        Set<GroupBackup> before = groups.get();
        MemoryBackup backup = new MemoryBackup("topic").take(cluster.node(0));
        commands.done("kafka queue delete jobs --yes");
        await(Set.of(), groups);

        backup.restore(cluster.node(0), "jobs", "jobs");

        assertThat(groups.get()).hasSize(2).isEqualTo(before);
    }
}
