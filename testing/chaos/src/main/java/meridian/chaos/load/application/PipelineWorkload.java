package meridian.chaos.load.application;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import meridian.base.Machine;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.host.Command;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.WorkloadContext;
import meridian.chaos.load.kafka.KafkaWorkload;
import meridian.command.Failure;
import meridian.server.Json;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Numbered records enter a pipeline through a topic and through PostgreSQL, and each of five sinks has to get each record once.
 * Before the first fault, a second pipeline joins the two sources while PostgreSQL stalls.
 */
public final class PipelineWorkload extends ApplicationWorkload {
    private static final int BATCH = 50;

    /** Three times the idle time of the join's sources. */
    private static final Duration STALL = Duration.ofSeconds(60);

    private static final String LEDGER = """
            name: NAME
            home: eu
            checkpoint: 1s
            sources:
              events: {topic: NAME-events, columns: {id: bigint}}
              entries: {postgres: {connection: NAME, table: entries, take: inserts}, columns: {id: bigint}}
            steps:
              merged: SELECT id FROM events UNION ALL SELECT id FROM entries
              total: SELECT 'all' AS name, COUNT(*) AS records, SUM(id) AS ids FROM merged
            sinks:
              topic: {from: merged, topic: NAME-copy}
              files: {from: merged, files: "s3://NAME/copy", compact: 3s}
              table: {from: total, jdbc: {connection: NAME, table: total}, key: name}
              key: {from: total, keys: {prefix: NAME/}, key: name}
              cache: {from: total, cache: {prefix: "NAME:"}, key: name}
            """;
    private static final String JOIN = """
            name: NAME-join
            home: ap
            checkpoint: 1s
            sources:
              events: {topic: NAME-events, columns: {id: bigint, sent: timestamp}, time: {column: sent, late: 1s, idle: 20s}}
              entries:
                postgres: {connection: NAME, table: entries, take: inserts}
                columns: {id: bigint, sent: timestamp}
                time: {column: sent, late: 1s, idle: 20s}
            steps:
              pairs: |
                SELECT a.id FROM events a JOIN entries b
                ON a.id = -b.id AND b.sent BETWEEN a.sent - INTERVAL '2' SECOND AND a.sent + INTERVAL '2' SECOND
            sinks: {pairs: {from: pairs, topic: NAME-pairs}}
            """;
    private static final String READ_BACK = """
            name: NAME-read-back
            sources: {copy: {files: "s3://NAME/copy", format: parquet, columns: {id: bigint}}}
            sinks: {copy: {from: copy, topic: NAME-files}}
            """;

    private final SourceDatabase database = new SourceDatabase(stage, folder.resolve("postgres.log"));
    private final KafkaProducer<String, String> producer = new KafkaProducer<>(
            KafkaWorkload.clientSettings(stage.endpoints()), new StringSerializer(), new StringSerializer());
    private final AtomicLong written = new AtomicLong();
    private final List<Finding> findings = new ArrayList<>();

    public PipelineWorkload(WorkloadContext stage) {
        super(stage);
    }

    @Override
    public void start() {
        database.sql("CREATE TABLE entries (id bigint PRIMARY KEY, sent timestamp)");
        database.sql("CREATE TABLE total (name text PRIMARY KEY, records bigint, ids bigint)");
        meridian("files mb s3://" + application);
        for (String topic : List.of("events --partitions 3", "copy --partitions 3", "files", "pairs")) {
            meridian("kafka topic create " + application + "-" + topic);
        }
        List<String> connect = new ArrayList<>(List.of("env", "MERIDIAN_NEW_PASSWORD=" + SourceDatabase.PASSWORD));
        connect.addAll(commandLine(node(0), "flow connection set", application, database.url()));
        new Command(connect, "", TIMEOUT).run();
        run(LEDGER);
        run(JOIN);
        repeat(Duration.ofMillis(200), this::write);
        awaitReplicas();
        stallSource();
    }

    private void run(String pipeline) {
        Path file = folder.resolve("pipeline.yaml");
        Folders.write(file, pipeline.replace("NAME", application));
        meridian("flow run", file.toString());
    }

    private void write() {
        long first = written.get() + 1;
        long last = written.get() + BATCH;
        Instant sent = Instant.ofEpochSecond(Machine.clock().unixMillis() / 1000);
        database.sql(
                "INSERT INTO entries SELECT -n, '" + sent + "' FROM generate_series(" + first + ", " + last + ") n");
        for (long id = first; id <= last; id++) {
            producer.send(
                    new ProducerRecord<>(application + "-events", "{\"id\":" + id + ",\"sent\":\"" + sent + "\"}"));
        }
        written.set(last);
    }

    private List<Long> ids(String topic) {
        Threads.sleep(Duration.ofSeconds(4)); // It is polled, and each command starts a JVM.
        return meridian("kafka topic consume " + application + "-" + topic)
                .lines()
                .map(line -> json(line).path("id").asLong())
                .toList();
    }

    /** A source that stalls must not count as idle, or the join would drop its records as late. */
    private void stallSource() {
        until("the join has results", () -> !ids("pairs").isEmpty());
        database.stallDuring(() -> {
            Duration end = stage.timeline().now().plus(STALL);
            until(
                    "the stall is reported",
                    () -> status(node(0), application + "-join")
                            .path("reason")
                            .asText()
                            .contains("sources.entries"));
            until("the stall is over", () -> stage.timeline().now().compareTo(end) > 0);
        });
        long last = written.get();
        until("the join has caught up", () -> Collections.max(ids("pairs")) > last + 50 * BATCH);
        meridian("flow stop " + application + "-join --yes");
        findings.add(finding(
                "a join waits for a stalled source",
                violations(
                        LongStream.rangeClosed(1, last).boxed().toList(),
                        ids("pairs").stream().filter(id -> id <= last).toList())));
    }

    /** It is empty if the node does not respond. */
    private static JsonNode status(Endpoint node, String pipeline) {
        try {
            return node.api()
                    .send("GET", "pipelines/" + pipeline, Json.object(), Map.of(), Duration.ofSeconds(5))
                    .path("status");
        } catch (Failure _) {
            return Json.object();
        }
    }

    private void awaitCheckpoint(Endpoint through, Predicate<String> onNode) {
        long since = Machine.clock().unixMillis() + 1000;
        until("the pipeline completes a checkpoint", () -> {
            JsonNode status = status(through, application);
            return status.path("state").asText().equals("running")
                    && onNode.test(status.path("node").asText())
                    && status.path("checkpointMillis").asLong() > since;
        });
    }

    /** The pipeline has to return to its home. */
    @Override
    public void awaitReplicas() {
        awaitCheckpoint(node(0), node(0).node().name()::equals);
        meridian("status --wait 120");
    }

    @Override
    public Optional<Endpoint> awaitBusyNode() {
        return Optional.of(node(0));
    }

    @Override
    public void awaitFailover(Endpoint node) {
        awaitCheckpoint(node, _ -> true);
    }

    @Override
    public void stop() {
        awaitReplicas();
        super.stop();
        producer.flush();
    }

    @Override
    public Count count() {
        return new Count(written.get() / BATCH, 0);
    }

    static List<String> violations(List<Long> written, List<Long> found) {
        Map<Long, Integer> surplus = new TreeMap<>();
        written.forEach(id -> surplus.merge(id, -1, Integer::sum));
        found.forEach(id -> surplus.merge(id, 1, Integer::sum));
        List<String> violations = new ArrayList<>(written.isEmpty() ? List.of("nothing was written") : List.of());
        surplus.forEach((id, count) -> {
            if (count != 0) {
                violations.add(id + (count < 0 ? " is lost" : " is duplicated or invented"));
            }
        });
        return violations;
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        // What the topic contains counts, since the producer may have given up.
        List<Long> all = new ArrayList<>(ids("events"));
        Finding.require(!all.isEmpty(), "the topic is empty");
        all.addAll(database.sql("SELECT id FROM entries"));
        long sum = all.stream().mapToLong(Long::longValue).sum();
        String complete = "SELECT 1 FROM total WHERE records = " + all.size() + " AND ids = " + sum;
        findings.add(Finding.of(
                "the table has the total",
                () -> until(complete, () -> !database.sql(complete).isEmpty())));
        meridian("flow stop " + application + " --yes");
        for (String read : List.of("kv get " + application + "/all", "cache get " + application + ":all")) {
            String value = meridian(read);
            boolean right = value.contains("\"records\":" + all.size() + ",\"ids\":" + sum + "}");
            findings.add(new Finding("the key and the cache have the total", right ? "" : read + " prints " + value));
        }
        run(READ_BACK);
        findings.add(finding("the topic has each record once", violations(all, ids("copy"))));
        findings.add(finding("the files have each record once", violations(all, ids("files"))));
        return findings;
    }

    @Override
    public void save(Path histories) {
        Folders.write(histories.resolve(name() + ".txt"), "Each source got the ids up to " + written + ".\n");
    }

    @Override
    public void close() {
        super.close();
        producer.close(Duration.ZERO);
        database.close();
    }
}
