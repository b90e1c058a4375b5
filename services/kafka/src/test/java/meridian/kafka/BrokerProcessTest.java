package meridian.kafka;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.kafka.feed.BrokerKeys;
import meridian.kafka.feed.Feeds;
import meridian.spaces.Spaces;
import meridian.store.feed.FeedStore;
import meridian.store.feed.LocalFeedStore;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Failures of Kafka's process do not affect the node. */
@Tag("process")
@Isolated("finds the broker among the children of this process")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrokerProcessTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new KafkaComponent())
            .settings("kafka: {startup: always, memory: 192MiB, settings: {group.initial.rebalance.delay.ms: 0}}")
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private final String address = "127.0.0.1:" + cluster.port(0, "kafka");

    @BeforeEach
    void awaitBroker() {
        commands.until("status", "kafka +ready .* leads");
    }

    private static ProcessHandle broker() {
        return ProcessHandle.current().children().findFirst().orElseThrow();
    }

    private static void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + broker().pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void a_killed_broker_is_reported_and_restarted_with_its_data() {
        commands.done("kafka topic create kept");
        commands.pipe("message\n", "kafka", "topic", "produce", "kept");

        broker().destroyForcibly();

        commands.until("status", "kafka .* exited with code 137");
        commands.done("kv put during restart");
        awaitBroker();
        assertThat(commands.done("kafka topic consume kept")).isEqualToIgnoringNewLines("message");
    }

    @Test
    void the_broker_gets_only_the_keys_of_its_feeds() throws Exception {
        commands.done("kv put orders/1 new");
        FeedStore keys = new BrokerKeys(
                () -> List.of(new Feeds.ChangeFeed("orders", Spaces.DEFAULT, "orders/")),
                _ -> new LocalFeedStore(cluster.node(0).store()));
        FeedStore.Page page = keys.read(keysBelow("orders/"));

        assertThat(page.changes()).hasSize(1);
        assertThatThrownBy(() -> keys.read(keysBelow("o"))).hasMessageContaining("No feed");
        assertThatThrownBy(() -> keys.delete(new FeedStore.Deletion(Spaces.DEFAULT, page.changes())))
                .hasMessageContaining("not in the outbox");
    }

    @Test
    void the_status_names_a_missing_topic_that_a_producer_waits_for() {
        Supplier<String> note = () -> cluster.node(0)
                .report()
                .status()
                .at("/components/kafka/details/note")
                .asText();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", address, "max.block.ms", 1),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>("connect-orders", new byte[0]));
            await("the note", note, text -> text.contains("do not exist: connect-orders."));
        }
        commands.done("kafka topic create connect-orders");
        await("", note);
    }

    private static FeedStore.Query keysBelow(String prefix) {
        return new FeedStore.Query(Spaces.DEFAULT, FeedStore.Kind.BY_KEY, KeyRange.prefix(Bytes.utf8(prefix)), 0);
    }

    @Test
    void a_stopped_broker_is_reported_while_the_store_continues() throws Exception {
        signal("STOP");
        try {
            commands.until("status", "kafka .* does not respond");
            commands.done("kv put while stopped");
        } finally {
            signal("CONT");
        }
        awaitBroker();
    }

    @Test
    void a_delayed_batch_that_is_larger_than_the_heap_is_delivered() throws Exception {
        int messages = 250;
        long pid = broker().pid();
        commands.done("kafka queue create jobs --partitions 1");
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", address,
                "compression.type", "zstd",
                "batch.size", 300_000_000,
                "buffer.memory", 400_000_000,
                "linger.ms", 60_000);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < messages; i++) {
                var message = new ProducerRecord<byte[], byte[]>("jobs.delayed", new byte[1_000_000]);
                message.headers().add("meridian-delay", "1ms".getBytes(StandardCharsets.US_ASCII));
                producer.send(message);
            }
        }

        TopicPartition queue = new TopicPartition("jobs", 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            await(
                    true,
                    () -> admin.listOffsets(Map.of(queue, OffsetSpec.latest()))
                                    .partitionResult(queue)
                                    .toCompletionStage()
                                    .toCompletableFuture()
                                    .join()
                                    .offset()
                            >= messages);
        }
        assertThat(broker().pid()).isEqualTo(pid);
    }
}
