package meridian.kafka;

import static meridian.kafka.KafkaClients.POLL;
import static meridian.kafka.KafkaClients.createTopic;
import static meridian.kafka.KafkaClients.producer;
import static meridian.kafka.KafkaClients.read;
import static meridian.kafka.KafkaClients.settings;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.command.HttpJson;
import meridian.files.FilesComponent;
import meridian.server.Json;
import meridian.store.Operation;
import meridian.store.Outbox;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Produced;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One node's Kafka as its clients see it. A broker takes seconds to start, so all tests share one. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KafkaTest {

    @AutoClose
    private final TestCluster cluster;

    private final ClusterCommands commands;
    private final int port;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // Set by a JUnit callback.
    private RawKafkaClient early;

    private List<String> earlyVersions = List.of();

    KafkaTest(@TempDir Path folder) throws IOException {
        Path credentials = Files.writeString(
                folder.resolve("key"), "AWS_ACCESS_KEY_ID=meridian\nAWS_SECRET_ACCESS_KEY=meridian\n");
        cluster = TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(new KafkaComponent(), new FilesComponent())
                .settings("""
                    peer: {secret-file: "%3$s"}
                    files: {listen: "127.0.0.1:%1$d"}
                    kafka:
                      tiered-storage: {url: "http://127.0.0.1:%1$d/tiers", credentials: "%2$s"}
                      settings:
                        remote.log.manager.task.interval.ms: 500
                        log.retention.check.interval.ms: 500
                        log.initial.task.delay.ms: 500
                        group.initial.rebalance.delay.ms: 0
                    """.formatted(
                        FreePorts.take(1), credentials, Files.writeString(folder.resolve("secret"), "s".repeat(32))))
                .start();
        commands = new ClusterCommands(cluster);
        port = cluster.port(0, "kafka");
    }

    @BeforeAll
    void theFirstUseStartsTheBroker() throws IOException {
        try (Socket browser = new Socket(InetAddress.getLoopbackAddress(), port)) {
            browser.getOutputStream().write("POST / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(browser.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(commands.done("status"))
                .containsPattern("kafka +idle +n1 +127.0.0.1:" + port + ": waiting for its first client");
        early = new RawKafkaClient(port);
        earlyVersions = early.apiVersions();
        assertThat(early.metadata(null).topicMetadata()).isEmpty();
        assertThat(early.metadata("absent").errorCounts())
                .as("the broker's response")
                .containsKey(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        createTopic(commands, "first");
    }

    @Test
    void a_connection_from_before_the_brokers_start_stays_usable() throws IOException {
        assertThat(early.metadata("first").errorCounts()).containsOnlyKeys(Errors.NONE);
    }

    @Test
    void the_node_reports_the_same_api_versions_as_the_broker() throws IOException {
        try (RawKafkaClient later = new RawKafkaClient(port)) {
            assertThat(earlyVersions).isNotEmpty().containsExactlyInAnyOrderElementsOf(later.apiVersions());
        }
    }

    @Test
    void commands_consume_and_describe_a_topic() {
        assertThat(commands.done("kafka topic consume first")).isEqualToIgnoringNewLines("12");
        assertThat(commands.done("kafka topic describe first")).contains("retention.ms=-1");
    }

    @Test
    void the_status_counts_the_partitions() {
        commands.until("status", "kafka +ready +n1 +127.0.0.1:" + port + ": leads [1-9]");
    }

    @Test
    void transactions_are_all_or_nothing() {
        createTopic(commands, "payments");
        Map<String, Object> settings = anonymous();
        settings.put("transactional.id", "till");
        try (KafkaProducer<String, String> producer = producer(settings)) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "never"));
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "3"));
            producer.commitTransaction();
        }
        assertThat(commands.done("kafka topic consume payments --group audit")).isEqualToIgnoringNewLines("123");
        assertThat(commands.done("kafka group describe audit")).containsPattern("payments +0 +6 +6 +0");
    }

    @Test
    void a_group_is_reset_to_the_earliest_offset() {
        assertThat(commands.done("kafka topic consume first --group replay")).isEqualToIgnoringNewLines("12");
        commands.done("kafka group reset replay --to earliest");
        assertThat(commands.done("kafka topic consume first --group replay --count 1"))
                .isEqualToIgnoringNewLines("1");
    }

    /** With a state store and transactions; the result is read with the newer consumer protocol. */
    @Test
    void kafka_streams_counts_exactly_once() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("first", Consumed.with(Serdes.String(), Serdes.String()))
                .groupBy((_, value) -> value, Grouped.with(Serdes.String(), Serdes.String()))
                .count()
                .toStream()
                .mapValues(String::valueOf)
                .to("counts", Produced.with(Serdes.String(), Serdes.String()));
        Properties settings = new Properties();
        settings.putAll(anonymous());
        settings.put("application.id", "counter");
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("state.dir", cluster.home().resolve("streams").toString());
        settings.put("commit.interval.ms", "100");
        commands.done("kafka topic create counts --home local");
        try (KafkaStreams streams = new KafkaStreams(builder.build(), settings)) {
            streams.start();
            Map<String, Object> newer = anonymous();
            newer.put("group.protocol", "consumer");
            newer.put("isolation.level", "read_committed");
            assertThat(read(newer, "counts")).isEqualTo("1");
        }
    }

    @Test
    void a_queue_redelivers_released_messages_delays_others_and_keeps_rejected_ones() {
        commands.done("kafka queue create jobs");
        commands.pipe("now\n", "kafka", "topic", "produce", "jobs");
        commands.pipe("late\n", "kafka", "topic", "produce", "jobs.delayed", "--header", "meridian-delay=3s");
        commands.pipe("soon\n", "kafka", "topic", "produce", "jobs.delayed", "--header", "meridian-delay=100ms");
        commands.pipe("odd\n", "kafka", "topic", "produce", "jobs.delayed", "--header", "meridian-delay=a while");

        Map<String, Object> settings = anonymous();
        settings.put("group.id", "jobs");
        settings.put("share.acknowledgement.mode", "explicit");
        List<String> deliveries = new ArrayList<>();
        try (KafkaShareConsumer<String, String> worker =
                new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            while (deliveries.size() < 4) {
                for (ConsumerRecord<String, String> job : worker.poll(POLL)) {
                    boolean again = deliveries.isEmpty();
                    deliveries.add(job.value() + job.deliveryCount().orElseThrow());
                    worker.acknowledge(
                            job,
                            again
                                    ? AcknowledgeType.RELEASE
                                    : job.value().equals("soon") ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
                }
                worker.commitSync();
            }
        }
        assertThat(deliveries)
                .containsExactlyInAnyOrder("now1", "now2", "soon1", "late1")
                .containsSubsequence("soon1", "late1");
        assertThat(commands.done("kafka topic watch jobs.dead --from-beginning --count 2"))
                .contains("soon", "odd");
    }

    /** One has no target topic, and the target of another refuses messages without a key. All are newer than the relay. */
    @Test
    @Tag("long")
    void a_broken_queue_does_not_block_others() {
        commands.done("kafka queue create earlier");
        commands.pipe("hello\n", "kafka", "topic", "produce", "earlier.delayed", "--header", "meridian-delay=1ms");
        commands.done("kafka topic watch earlier --from-beginning --count 1");

        commands.done("kafka topic create orphan.delayed");
        commands.done("kafka queue create keyed --survive none");
        commands.done("kafka topic alter keyed --partitions 2 --set cleanup.policy=compact");
        commands.done("kafka queue create mails");
        for (String queue : List.of("orphan", "keyed", "mails")) {
            commands.pipe("hello\n", "kafka", "topic", "produce", queue + ".delayed", "--header", "meridian-delay=1ms");
        }
        assertThat(commands.done("kafka topic watch mails --from-beginning --count 1"))
                .contains("hello");
    }

    @Test
    void topics_are_flushed_after_each_message() throws Exception {
        try (Admin admin = Admin.create(anonymous())) {
            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "first");
            assertThat(admin.describeConfigs(List.of(topic)).all().get().values())
                    .allSatisfy(config -> assertThat(config.entries())
                            .anySatisfy(entry -> assertThat(entry.name() + "=" + entry.value())
                                    .isEqualTo("flush.messages=1")));
        }
    }

    @Test
    void a_store_transaction_sends_its_messages_only_if_it_succeeds() {
        commands.done("kafka topic create invoices");
        commands.pipe(
                "",
                "kv",
                "txn",
                "--if",
                "version(paid) = 0",
                "--then",
                "put paid yes",
                "--then",
                "send invoices anna 17");
        commands.pipe("", "kv", "txn", "--if", "version(paid) = 0", "--then", "send invoices anna 18");
        commands.pipe("", "kv", "txn", "--then", "send mistyped lost");
        commands.pipe("", "kv", "txn", "--then", "send invoices last");

        assertThat(commands.done("kafka topic watch invoices --from-beginning --count 2 --output json"))
                .containsSubsequence("\"key\":\"anna\",\"value\":\"17\"", "\"key\":null,\"value\":\"last\"")
                .doesNotContain("\"18\"");
        commands.until("kafka topic consume meridian-unsent", "lost");
    }

    @Test
    void a_space_sends_messages_and_changes_too() throws Exception {
        commands.done("space create shop --survive none");
        commands.done("kafka topic create receipts");
        commands.pipe("", "kv", "txn", "--space", "shop", "--then", "send receipts anna 17");
        assertThat(commands.done("kafka topic watch receipts --from-beginning --count 1"))
                .contains("17");

        commands.done("kafka changes create prices --from-keys price/ --space shop");
        commands.done("kv put price/apples 9");
        commands.done("kv put price/pears 4 --space shop");
        commands.until("kafka topic list", "prices");
        assertThat(commands.done("kafka topic watch prices --from-beginning --count 1 --output json"))
                .contains("price/pears");
        assertThat(commands.done("kafka changes list")).containsPattern("prices +price/ +shop");
        assertThat(commands.done("kafka group list")).doesNotContain("meridian-outbox", "meridian-changes");
        assertThat(commands.fails("kafka changes create prices --from-keys p --space nowhere"))
                .contains("no Raft space nowhere");
    }

    @Test
    void a_transaction_across_shards_sends_messages_only_if_it_succeeds() {
        commands.done("space create bank --sharded --survive none --copies 1 --split-at b --split-at y");
        commands.done("kafka topic create transfers");
        for (String message : List.of("first", "repeated")) {
            commands.pipe(
                    "",
                    "kv",
                    "txn",
                    "--space",
                    "bank",
                    "--if",
                    "version(z) = 0",
                    "--then",
                    "put z 1",
                    "--then",
                    "send transfers " + message);
        }
        commands.pipe("", "kv", "txn", "--space", "bank", "--then", "put a 1", "--then", "send transfers last");

        assertThat(commands.done("kafka topic watch transfers --from-beginning --count 2"))
                .contains("first", "last")
                .doesNotContain("repeated");
    }

    @Test
    void changes_of_keys_become_messages() {
        commands.done("kv put stock/apples 1");
        commands.done("kafka topic create stock --set cleanup.policy=compact");
        commands.done("kafka changes create stock --from-keys stock/");
        assertThat(commands.done("kafka topic watch stock --from-beginning --count 1"))
                .contains("1");
        commands.done("kv put stock/pears 2");
        commands.done("kv put stock/apples 3");
        commands.done("kv del stock/pears");

        assertThat(commands.done("kafka topic watch stock --from-beginning --count 4 --output json"))
                .containsSubsequence(
                        "\"key\":\"stock/apples\",\"value\":\"1\"",
                        "\"key\":\"stock/pears\",\"value\":\"2\"",
                        "\"key\":\"stock/apples\",\"value\":\"3\"",
                        "\"key\":\"stock/pears\",\"value\":null");
        assertThat(commands.done("kafka changes list")).containsPattern("stock +stock/");
        commands.done("kafka changes delete stock");
    }

    @Test
    void old_segments_are_read_from_a_bucket_and_deleted_there() {
        commands.done("files mb s3://tiers");
        commands.done("kafka topic create archive --set remote.storage.enable=true --set local.retention.ms=1");
        commands.pipe("first\nsecond\n", "kafka", "topic", "produce", "archive");
        await(false, () -> Files.exists(cluster.dataFolder(0).resolve("kafka/archive-0/" + "0".repeat(20) + ".log")));
        assertThat(commands.done("kafka topic watch archive --from-beginning --count 2"))
                .containsSubsequence("first", "second");

        commands.done("kafka topic alter archive --set retention.ms=1");
        await(false, () -> commands.done("files ls s3://tiers").contains("archive-0"));
    }

    @Test
    void the_console_shows_topics_and_groups() {
        commands.done("kafka topic consume first --group billing");

        assertThat(request("topics").findValuesAsText("name")).contains("first");
        assertThat(request("topics/first").at("/status/partitions")).hasSize(1);
        assertThat(request("topics/first").at("/status/settings").has("retention.ms"))
                .isTrue();
        assertThat(request("topics/first").at("/status/partitions/0/end").asLong())
                .isPositive();
        assertThat(commands.done("kafka group list -o json")).contains("billing");
        assertThat(Json.decode(
                                Bytes.utf8(commands.done("kafka group show billing -o json"))
                                        .array(),
                                JsonNode.class)
                        .at("/0/topic")
                        .asText())
                .isEqualTo("first");
    }

    /** A program that has taken the brokers' port would learn a password that is sent as it is. */
    @Test
    void brokers_authenticate_each_other_by_scram() throws Exception {
        try (Admin admin = Admin.create(anonymous())) {
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            assertThat(admin.describeConfigs(List.of(broker)).all().get().values())
                    .singleElement()
                    .extracting(config ->
                            config.get("sasl.mechanism.inter.broker.protocol").value())
                    .isEqualTo("SCRAM-SHA-256");
        }
    }

    /** Some of them name files or classes. */
    @Test
    void without_a_login_the_brokers_settings_cannot_be_changed() {
        try (Admin admin = Admin.create(anonymous())) {
            AlterConfigOp change =
                    new AlterConfigOp(new ConfigEntry("log.cleaner.threads", "1"), AlterConfigOp.OpType.SET);

            assertThatThrownBy(() -> admin.incrementalAlterConfigs(
                                    Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), List.of(change)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    @Test
    void oversized_batches_are_refused() {
        Map<String, Object> settings = anonymous();
        settings.put("max.request.size", 8 << 20);
        try (KafkaProducer<String, String> producer = producer(settings)) {
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("first", "x".repeat(4 << 20)))
                            .get())
                    .hasCauseInstanceOf(RecordTooLargeException.class);
        }
    }

    @Test
    void an_outbox_message_that_its_topic_refuses_does_not_block_the_next() {
        commands.done("kafka topic create notes");
        Store store = cluster.node(0).store();
        store.transact(put(Outbox.key("notes", "1", Optional.empty()), "x".repeat(1_200_000)))
                .join();
        store.transact(put(Outbox.key("notes", "3", Optional.of(Bytes.utf8("k".repeat(1_300_000)))), ""))
                .join();
        commands.until("kafka topic consume meridian-unsent --output json", "k{1300000}");
        store.transact(put(Outbox.key("notes", "2", Optional.empty()), "next")).join();

        assertThat(commands.done("kafka topic watch notes --from-beginning --count 1"))
                .contains("next");
        commands.until("kafka topic consume meridian-unsent", "x{1200000}");
    }

    @Test
    void a_feed_sends_values_that_are_larger_than_kafkas_default_limit() {
        for (String key : List.of("blobs/a", "blobs/b", "blobs/c")) {
            cluster.node(0)
                    .store()
                    .transact(put(Bytes.utf8(key), "y".repeat(1_400_000)))
                    .join();
        }
        commands.done("kafka changes create blobs --from-keys blobs/");
        commands.until("kafka topic list", "blobs");

        assertThat(commands.done("kafka topic watch blobs --from-beginning --count 3")
                        .length())
                .isGreaterThan(4_200_000);
        commands.done("kafka changes delete blobs");
    }

    @Test
    @Tag("long")
    @Timeout(240)
    void a_feed_without_changes_stores_its_position_when_other_keys_change() {
        commands.done("kafka changes create quiet --from-keys quiet/");
        try (Admin admin = Admin.create(anonymous())) {
            Supplier<Long> position = () -> {
                cluster.node(0).store().transact(put(Bytes.utf8("other"), "")).join();
                return admin
                        .listConsumerGroupOffsets("meridian-changes-quiet")
                        .partitionsToOffsetAndMetadata()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join()
                        .values()
                        .stream()
                        .mapToLong(OffsetAndMetadata::offset)
                        .sum();
            };
            long first = await("a position", position, stored -> stored > 0);

            Await.until("a later position", Duration.ofMinutes(2), () -> position.get() > first);
        }
        commands.done("kafka changes delete quiet");
    }

    private static Transaction put(Bytes key, String value) {
        return new Transaction(List.of(), List.of(Operation.Put.of(key, Bytes.utf8(value))), List.of());
    }

    @Test
    void silent_connections_do_not_keep_the_request_memory() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 5; i++) {
                silent.add(new Socket(InetAddress.getLoopbackAddress(), port));
                new DataOutputStream(silent.getLast().getOutputStream()).writeInt(16_000_000);
            }

            for (Socket socket : silent) {
                socket.setSoTimeout(30_000);
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
            assertThat(commands.done("kafka topic consume first")).isEqualToIgnoringNewLines("12");
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void at_the_disk_reserve_messages_are_refused_and_topics_can_be_deleted() {
        createTopic(commands, "filling");
        Map<String, Object> settings = anonymous();
        settings.putAll(Map.of("retries", 0, "enable.idempotence", false));
        cluster.setFreeDisk(0, 0.09);
        try (KafkaProducer<String, String> producer = producer(settings)) {
            await(true, () -> isRefusedForStorage(producer, "filling"));
            commands.done("kafka topic delete filling --yes");
            assertThat(commands.done("kafka topic consume first")).isEqualToIgnoringNewLines("12");
        } finally {
            cluster.setFreeDisk(0, 1);
            createTopic(commands, "after-filling");
        }
    }

    private static boolean isRefusedForStorage(KafkaProducer<String, String> producer, String topic) {
        Throwable error = catchThrowable(
                () -> producer.send(new ProducerRecord<>(topic, "more")).get());
        return error != null && error.getCause() instanceof KafkaStorageException;
    }

    private JsonNode request(String page) {
        return HttpJson.get(
                        "http://127.0.0.1:" + cluster.port(0, "metrics") + "/api/v1/" + page, Duration.ofSeconds(20))
                .orElseThrow();
    }

    private Map<String, Object> anonymous() {
        return settings(port);
    }

    @Test
    void a_missing_topic_is_named() {
        assertThat(commands.fails("kafka topic show x")).isEqualToIgnoringNewLines("Topic \"x\" does not exist.");
        assertThat(commands.fails("kafka topic produce x")).startsWith("There is no topic x.");
    }

    @Test
    void fsync_cannot_contradict_the_setting_that_implements_it() {
        commands.done("kafka topic create rare --set flush.messages=1000");

        assertThat(commands.fails("kafka topic set rare --fsync")).contains("contradicts");
        assertThat(commands.done("kafka topic set rare --fsync --set flush.messages= -o yaml"))
                .contains("fsync: true")
                .doesNotContain("flush");
    }

    @Test
    void the_setting_that_keeps_one_replica_can_be_set() {
        commands.done("kafka topic create alone --set min.insync.replicas=1");

        assertThat(commands.done("kafka topic show alone")).contains("min.insync.replicas=1");
    }

    @Test
    void an_application_has_a_queue_without_its_topics() {
        commands.done("kafka queue create tasks");
        commands.done("kafka queue set tasks --partitions 2");

        assertThat(commands.done("export shop --all")).contains("tasks:").doesNotContain("tasks.dead");
        Path file = cluster.home().resolve("both.yaml");
        Machine.disk()
                .replace(
                        file,
                        Bytes.utf8("{name: both, home: local, survive: none, queues: {q: }, topics: {q.dead: }}")
                                .array());
        assertThat(commands.fails("diff " + file)).contains("is a part of queue \"q\"");
    }
}
