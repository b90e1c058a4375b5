package meridian.kafka;

import static meridian.kafka.LogFiles.segments;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.component.ComponentStatus;
import meridian.component.ComponentStatus.State;
import meridian.component.Problem;
import meridian.kafka.repair.MetadataCheck.Mark;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Damages the files of stopped brokers. Which broker Kafka would elect depends on timing, so most topics here have
 * three partitions, and each node has the damaged copy of one.
 */
@Tag("node")
@Tag("long")
@Timeout(400)
class DamagedReplicasTest {
    private static final Disk DISK = Machine.disk();
    private static final List<Integer> NODES = List.of(0, 1, 2);
    private static final String METADATA = "__cluster_metadata";

    /** They fill three segments of four messages each. */
    private static final int MESSAGES = 12;

    private static final List<String> ALL =
            IntStream.range(0, MESSAGES).mapToObj(String::valueOf).toList();

    private static TestCluster cluster;
    private static ClusterCommands commands;

    @BeforeAll
    static void start() {
        cluster = TestCluster.ofSize(3)
                .with(ClusterCommands.REQUIRED)
                .with(new KafkaComponent())
                .start();
        commands = new ClusterCommands(cluster);
        commands.done("kafka topic list");
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @BeforeEach
    void awaitReady() {
        for (int node : NODES) {
            Await.await("n" + (node + 1) + " is ready", () -> status(node), now -> now.state() == State.READY);
        }
    }

    @Test
    void after_a_crash_of_all_a_damaged_copy_is_fetched_again() throws Exception {
        Map<String, Consumer<Path>> damage = new TreeMap<>(Map.of(
                "flipped", folder -> LogFiles.flipInBatch(segments(folder).getLast(), 1),
                "truncated", folder -> DISK.truncate(segments(folder).getLast(), 100),
                "without-segment", folder -> DISK.delete(segments(folder).get(1)),
                "without-folder", DISK::delete));
        fill(damage.keySet());
        awaitCheckpoints(damage.keySet());

        NODES.forEach(cluster::kill);
        damageOneCopy(damage);
        cluster.start();

        assertIntact(damage.keySet());
        assertRepaired(damage.keySet());
        assertThat(commands.run("doctor")).contains("were damaged");
    }

    @Test
    void a_flipped_base_offset_does_not_keep_the_broker_from_starting() throws Exception {
        Map<String, Consumer<Path>> damage = new TreeMap<>(Map.of(
                "far-offset", folder -> LogFiles.flipBaseOffset(segments(folder).getLast(), 1, 40),
                "near-offset",
                        folder -> LogFiles.flipBaseOffset(segments(folder).getLast(), 3, 4)));
        fill(damage.keySet());

        NODES.forEach(cluster::kill);
        damageOneCopy(damage);
        cluster.start();

        assertIntact(damage.keySet());
        assertRepaired(damage.keySet());
    }

    /** The damaged logs are left empty, so only their leader epochs could make them seem newer than the others. */
    @Test
    void committed_offsets_and_transactions_survive_a_damaged_copy() throws Exception {
        fill(Set.of("consumed"));
        Map<TopicPartition, OffsetAndMetadata> position =
                Map.of(new TopicPartition("consumed", 0), new OffsetAndMetadata(7));
        // Their hash codes are consecutive, so each of the eight partitions of an internal topic gets one.
        List<String> names = IntStream.range(0, 8).mapToObj(i -> "client-" + i).toList();
        try (Admin admin = admin()) {
            for (String name : names) {
                admin.alterConsumerGroupOffsets(name, position).all().get();
            }
            admin.fenceProducers(names).all().get();
        }
        awaitReady();

        NODES.forEach(cluster::kill);
        for (int partition = 0; partition < names.size(); partition++) {
            for (String topic : List.of("__consumer_offsets", "__transaction_state")) {
                LogFiles.flipInBatch(
                        segments(folder(partition % 3, topic, partition)).getFirst(), 0);
            }
        }
        cluster.start();

        awaitReady();
        try (Admin admin = admin()) {
            for (String name : names) {
                assertThat(admin.listConsumerGroupOffsets(name)
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .isEqualTo(position);
            }
            assertThat(admin.listTransactions().all().get())
                    .extracting(TransactionListing::transactionalId)
                    .containsAll(names);
        }
    }

    @Test
    void damage_after_an_orderly_stop_of_all_is_found_too() throws Exception {
        Map<String, Consumer<Path>> damage = new TreeMap<>(
                Map.of("shortened", folder -> DISK.truncate(segments(folder).getLast(), 0), "removed", DISK::delete));
        fill(damage.keySet());

        cluster.stop();
        damageOneCopy(damage);
        cluster.start();

        assertIntact(damage.keySet());
        assertRepaired(damage.keySet());
    }

    @Test
    void a_flipped_bit_in_an_old_segment_is_found_in_the_background() throws Exception {
        fill(Set.of("old"));

        cluster.stop(0);
        NODES.forEach(partition ->
                LogFiles.flipInBatch(segments(folder(0, "old", partition)).getFirst(), 1));
        cluster.start();

        Await.await("the repair", () -> problems(0), text -> text.matches(".*were damaged[^|]*old-2.*"));
        assertIntact(Set.of("old"));
        assertThat(content(0, "old", 0)).isEqualTo(content(1, "old", 0));
    }

    /** The snapshot has the marker of an orderly stop, by which Kafka trusts a folder. */
    @Test
    void a_folder_from_an_older_snapshot_does_not_lead_after_an_orderly_stop_of_all() throws Exception {
        create(new NewTopic("reverted", 3, (short) 3));
        produce("reverted", 3, 0, MESSAGES / 2);
        cluster.stop(0);
        LogFiles.copy(folder(0), snapshotOf(0));
        // Another test may have left the record of a repair.
        DISK.delete(snapshotOf(0).resolve(METADATA + "-0").resolve("meridian-damage.json"));
        cluster.start();
        awaitReady();
        produce("reverted", 3, MESSAGES / 2, MESSAGES);
        awaitMetadataMarks();

        // The last broker that stops is the last leader of all partitions.
        cluster.stop(2);
        cluster.stop(1);
        cluster.stop(0);
        LogFiles.copy(snapshotOf(0), folder(0));
        cluster.start();

        assertIntact(Set.of("reverted"));
        assertThat(problems(0)).containsPattern("were damaged[^|]*" + METADATA);
    }

    @Test
    void partitions_from_an_older_snapshot_do_not_lead_after_a_crash_of_all() throws Exception {
        create(new NewTopic("older", 3, (short) 3));
        produce("older", 3, 0, MESSAGES / 2);
        NODES.forEach(node -> LogFiles.copy(folder(node, "older", node), snapshotOf(node)));
        produce("older", 3, MESSAGES / 2, MESSAGES);

        NODES.forEach(cluster::kill);
        for (int node : NODES) {
            LogFiles.copy(snapshotOf(node), folder(node, "older", node));
            // Nothing on the node shows that it once had more.
            DISK.delete(folder(node).resolve("replication-offset-checkpoint"));
            DISK.delete(folder(node).resolve("recovery-point-offset-checkpoint"));
        }
        cluster.start();

        assertIntact(Set.of("older"));
    }

    /** With the vote of the damaged n1, n3 would be elected, although it has missed the topic. */
    @Test
    void a_controller_with_a_damaged_metadata_log_waits_for_the_others() throws Exception {
        cluster.stop(2);
        Path log = segments(folder(0, METADATA, 0)).getLast();
        int batchesBefore = LogFiles.batches(log).size();
        create(new NewTopic("late", Map.of(0, List.of(brokerId(0), brokerId(1)))));
        produce("late", 1, 0, MESSAGES);
        cluster.kill(0);
        cluster.kill(1);

        LogFiles.flipInBatch(log, batchesBefore - 1);
        Runnable release = keepBrokerDown(1);
        cluster.start();
        ComponentStatus first = Await.await("n1 has tried", () -> status(0), now -> now.state() != State.STARTING);
        release.run();

        awaitReady();
        assertThat(commands.done("kafka topic list")).contains("late");
        assertThat(read("late", 0)).isEqualTo(ALL);
        assertThat(first.summary()).contains("metadata log is damaged");
        assertThat(problems(0)).contains(METADATA);
    }

    @Test
    void with_two_damaged_metadata_logs_kafka_stays_down_until_the_intact_one_is_copied() throws Exception {
        fill(Set.of("kept"));
        awaitMetadataMarks();
        NODES.forEach(cluster::kill);
        DISK.truncate(segments(folder(0, METADATA, 0)).getLast(), 500);
        DISK.delete(folder(1, METADATA, 0));
        cluster.start();
        for (int node : List.of(0, 1)) {
            Await.await("a refusal", () -> status(node).summary(), text -> text.contains("metadata log is damaged"));
        }
        assertThat(status(2).state()).isEqualTo(State.STARTING);

        cluster.stop();
        for (int node : List.of(0, 1)) {
            LogFiles.copy(folder(2, METADATA, 0), folder(node, METADATA, 0));
            DISK.delete(folder(node, METADATA, 0).resolve("quorum-state"));
        }
        cluster.start();

        assertIntact(Set.of("kept"));
    }

    @Test
    void after_a_crash_of_all_a_broker_that_was_not_in_sync_is_not_needed() throws Exception {
        create(new NewTopic("available", 1, (short) 3));
        cluster.stop(2);
        produce("available", 1, 0, MESSAGES);
        cluster.kill(0);
        cluster.kill(1);

        Runnable release = keepBrokerDown(2);
        try {
            cluster.start();
            commands.until("kafka topic describe available", "(?m)^0 +\\d");
            assertThat(read("available", 0)).isEqualTo(ALL);
        } finally {
            release.run();
        }
    }

    @Test
    void a_damaged_identity_of_the_folder_is_restored() {
        Path identity = folder(0).resolve("meta.properties");
        String intact = LogFiles.text(identity);
        cluster.stop(0);
        LogFiles.flip(identity, intact.indexOf("cluster.id=") + 15, 0);

        cluster.start();

        awaitReady();
        assertThat(LogFiles.text(identity)).isEqualTo(intact);
        assertThat(commands.run("doctor")).contains("kafka/meta.properties on n1 was damaged");
    }

    @Test
    void a_broker_that_exits_at_its_start_says_why() {
        cluster.stop(0);
        // Kafka takes its whole folder offline if it cannot open a segment, and then halts the process.
        Path obstacle = folder(0).resolve("unknown-0").resolve("00000000000000000000.log");
        DISK.createFolders(obstacle);
        cluster.start();
        try {
            Await.await(
                    "the cause",
                    () -> status(0),
                    now -> now.state() == State.FAILED && now.summary().contains("unknown-0"));
        } finally {
            DISK.delete(folder(0).resolve("unknown-0"));
        }
    }

    @Test
    void without_an_intact_copy_the_loss_is_reported_until_it_is_accepted() throws Exception {
        fill(Set.of("ruined"));
        create(new NewTopic("single", Map.of(0, List.of(brokerId(0)))));
        produce("single", 1, 0, MESSAGES);
        awaitCheckpoints(Set.of("ruined"));

        NODES.forEach(cluster::kill);
        NODES.forEach(
                node -> LogFiles.flipInBatch(segments(folder(node, "ruined", 0)).getLast(), node));
        LogFiles.flipInBatch(segments(folder(0, "single", 0)).getLast(), 1);
        cluster.start();

        Await.await(
                "a report",
                () -> problems(0) + problems(1) + problems(2),
                text -> text.matches(".*no intact[^|]*ruined-0.*") && text.matches(".*has lost[^|]*single-0.*"));
        assertThat(status(0).state()).isEqualTo(State.DEGRADED);
        assertThat(read("single", 0)).isEqualTo(ALL.subList(0, 9));
        assertThat(DISK.list(folder(0, "single", 0)))
                .anyMatch(file -> file.toString().endsWith(".damaged"));

        commands.done("kafka accept-loss ruined --yes");
        commands.done("kafka accept-loss single --yes");

        awaitReady();
        assertThat(read("ruined", 0)).isEqualTo(ALL.subList(0, 10));
    }

    /** Makes the broker of a stopped node fail at each start, until the result is run. */
    private static Runnable keepBrokerDown(int node) {
        Path identity = folder(node).resolve("meta.properties");
        String intact = LogFiles.text(identity);
        DISK.delete(Path.of(identity + ".spare"));
        LogFiles.write(identity, intact.replace("node.id=", "node.id=9"));
        return () -> LogFiles.write(identity, intact);
    }

    private static void damageOneCopy(Map<String, Consumer<Path>> damage) {
        damage.forEach((topic, action) -> NODES.forEach(node -> action.accept(folder(node, topic, node))));
    }

    /** Consumers get all messages, and each node has them. */
    private void assertIntact(Set<String> topics) {
        awaitReady();
        Map<String, List<String>> found = new TreeMap<>();
        topics.forEach(topic -> NODES.forEach(each -> found.put(topic + "-" + each, read(topic, each))));
        found.values().removeIf(ALL::equals);
        assertThat(found).as("partitions with other messages").isEmpty();
        for (String topic : topics) {
            for (int node : NODES) {
                Await.await(content((node + 1) % 3, topic, node), () -> content(node, topic, node));
            }
        }
    }

    private static void assertRepaired(Set<String> topics) {
        for (int node : NODES) {
            for (String topic : topics) {
                assertThat(problems(node)).containsPattern("were damaged[^|]*" + topic + "-" + node);
                assertThat(DISK.list(folder(node, topic, node)))
                        .noneMatch(file -> file.toString().endsWith(".damaged"));
            }
        }
    }

    private static String content(int node, String topic, int partition) {
        return String.join(
                "",
                segments(folder(node, topic, partition)).stream()
                        .map(LogFiles::text)
                        .toList());
    }

    private static ComponentStatus status(int node) {
        return cluster.component(node, "kafka").status().orElseThrow();
    }

    private static String problems(int node) {
        StringBuilder text = new StringBuilder();
        for (Problem problem : status(node).problems()) {
            text.append(problem.title()).append(' ').append(problem.text()).append('|');
        }
        return text.toString();
    }

    private static Path folder(int node) {
        return cluster.dataFolder(node).resolve("kafka");
    }

    private static Path folder(int node, String topic, int partition) {
        return folder(node).resolve(topic + "-" + partition);
    }

    private static Path snapshotOf(int node) {
        return cluster.home().resolve("snapshot-" + node);
    }

    private static int brokerId(int node) {
        return Integer.parseInt(
                LogFiles.text(folder(node).resolve("meta.properties")).replaceAll("(?s).*node.id=(\\d+).*", "$1"));
    }

    private static Admin admin() {
        return Admin.create(settings());
    }

    private static Map<String, Object> settings() {
        return KafkaClients.settings(cluster.port(0, "kafka"));
    }

    private static void fill(Set<String> topics) throws Exception {
        for (String topic : topics) {
            create(new NewTopic(topic, 3, (short) 3));
            produce(topic, 3, 0, MESSAGES);
        }
    }

    private static void create(NewTopic topic) throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(topic.configs(Map.of("segment.ms", "3500", "retention.ms", "-1"))))
                    .all()
                    .get();
        }
    }

    /** Each message is a batch. Their timestamps are a second apart, and decide where a segment ends. */
    private static void produce(String topic, int partitions, int from, int to) throws Exception {
        try (KafkaProducer<String, String> producer = KafkaClients.producer(settings())) {
            for (int i = from; i < to; i++) {
                for (int partition = 0; partition < partitions; partition++) {
                    producer.send(new ProducerRecord<>(topic, partition, 1000L * (i + 1), "key", ALL.get(i)))
                            .get();
                }
            }
        }
    }

    /** Waits until the store knows how long each metadata log is. */
    private static void awaitMetadataMarks() throws Exception {
        JsonRow<Mark> marks =
                new JsonRow<>(new SystemState(cluster.node(0).group(), "kafka"), Recovery.MARKS, Mark.class);
        try (Admin admin = admin()) {
            long end = admin.describeMetadataQuorum().quorumInfo().get().highWatermark();
            Await.until(
                    "the marks",
                    () -> marks.below().values().stream()
                                    .filter(mark -> mark.end() >= end)
                                    .count()
                            == NODES.size());
        }
    }

    /** A broker writes its high watermarks every five seconds. They show it later that messages are missing. */
    private static void awaitCheckpoints(Set<String> topics) {
        for (int node : NODES) {
            Path file = folder(node).resolve("replication-offset-checkpoint");
            for (String topic : topics) {
                Await.until(
                        "a checkpoint",
                        () -> NODES.stream()
                                .allMatch(each ->
                                        LogFiles.text(file).contains("\n" + topic + " " + each + " " + MESSAGES)));
            }
        }
    }

    private static List<String> read(String topic, int number) {
        List<TopicPartition> partition = List.of(new TopicPartition(topic, number));
        Map<String, Object> settings = new HashMap<>(settings());
        settings.put("fetch.max.wait.ms", "10");
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            long end = consumer.endOffsets(partition).getOrDefault(partition.getFirst(), 0L);
            Await.until("the end of " + partition, () -> {
                consumer.poll(Duration.ofMillis(20)).forEach(each -> values.add(each.value()));
                return consumer.position(partition.getFirst()) >= end;
            });
        }
        return values;
    }
}
