package meridian.bench.flow;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.access.AccessKey;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;
import meridian.bench.report.Spread;
import meridian.bench.report.Table;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code bench flow}. */
@Command(name = "flow", description = "Runs a windowed aggregate as a pipeline and on plain Flink, in turn.")
public final class FlowCommand implements Callable<Integer> {
    private static final int ROUNDS = 3;
    private static final int EVENTS = 12_000_000;
    private static final int EVENTS_PER_WINDOW = 10_000;
    private static final int KEYS = 100;
    /** Ten windows stay open. The first half of the results is the warm-up. */
    private static final int RESULTS = (EVENTS / EVENTS_PER_WINDOW - 10) * KEYS;

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String QUERY =
            "SELECT window_start, name, COUNT(*) AS n, SUM(amount) AS amount FROM TUMBLE(TABLE events, DESCRIPTOR(seen), INTERVAL '10' SECOND) GROUP BY window_start, window_end, name";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        try (Cleanup cleanup = Cleanup.atExit()) {
            Path folder = Folders.createTemporary(Path.of(System.getProperty("java.io.tmpdir")));
            cleanup.later(() -> Folders.delete(folder));
            List<Address> ports =
                    FreePorts.findPattern(IntStream.range(0, 9).boxed().toList());
            Path config = Folders.write(folder.resolve("node.yaml"), """
                node: {id: n1, data: meridian}
                client: {listen: "%s"}
                peer: {listen: "%s"}
                metrics: {listen: "%s"}
                flow: {listen: "%s"}
                files: {listen: "%s"}
                kafka: {listen: "%s", startup: always, settings: {auto.create.topics.enable: true, log.message.timestamp.type: LogAppendTime}}
                cache: {startup: never}
                messaging: {startup: never}
                zookeeper: {startup: never}
                registry: {startup: never}
                """.formatted(
                            ports.get(0), ports.get(1), ports.get(2), ports.get(3), ports.get(4), ports.get(5)));
            ChildProcess process = ChildProcess.start(
                    List.of(launcher(), "up", "--foreground", "--config", config.toString()),
                    _ -> true,
                    Map.of("MERIDIAN_JAVA_OPTIONS", "-Xmx640m"),
                    folder.resolve("node.log"));
            cleanup.later(process::close);
            spec.commandLine()
                    .getOut()
                    .println(new Run(folder, process, ports.get(0), ports.get(4), ports.get(5)).measure());
        }
        return 0;
    }

    private static String launcher() {
        return EtcdCommand.home().resolve("meridian").toString();
    }

    private record Run(Path folder, ChildProcess node, Address client, Address s3, Address kafka) {
        String measure() {
            produce("events", 0, EVENTS);
            Map<String, List<Double>> values = new LinkedHashMap<>();
            BiConsumer<String, Double> record = (name, value) ->
                    values.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
            for (int round = 0; round < ROUNDS; round++) {
                double pipeline = pipelineRate("pipeline" + round);
                double plain = plainRate("plain" + round);
                record.accept("pipeline, 1000 events/s", pipeline);
                record.accept("plain Flink, 1000 events/s", plain);
                record.accept("pipeline / plain Flink", pipeline / plain);
                startAndKill("start" + round, record);
            }
            Table table = new Table("", "median (min – max)");
            values.forEach((name, all) -> table.add(name, Spread.format("%.2f", all)));
            return table.text();
        }

        private void startAndKill(String name, BiConsumer<String, Double> record) {
            produce(name + "-input", 0, 2 * EVENTS_PER_WINDOW);
            try (KafkaConsumer<String, String> results = consumer(name)) {
                long start = Machine.ticker().nanos();
                deploy(name, name + "-input");
                take(results, KEYS);
                record.accept(
                        "s from flow run to the first result",
                        Machine.ticker().since(start).toMillis() / 1e3);
                start = Machine.ticker().nanos();
                ProcessHandle.of(node.id())
                        .orElseThrow()
                        .children()
                        .filter(each -> each.info().commandLine().orElse("").contains("/flow/" + name))
                        .findFirst()
                        .orElseThrow()
                        .destroyForcibly();
                produce(name + "-input", 2 * EVENTS_PER_WINDOW, 3 * EVENTS_PER_WINDOW);
                take(results, KEYS);
                record.accept(
                        "s from kill -9 to the next result",
                        Machine.ticker().since(start).toMillis() / 1e3);
            }
            flow("pause", name);
        }

        private double pipelineRate(String name) {
            try (KafkaConsumer<String, String> results = consumer(name)) {
                deploy(name, "events");
                return rate(results);
            } finally {
                flow("pause", name);
            }
        }

        private double plainRate(String name) {
            new S3Client(URI.create("http://" + s3), AccessKey.OPEN, Optional.empty(), TIMEOUT)
                    .send("PUT", new ObjectName("checkpoints", ""), Map.of(), Map.of(), S3Client.NO_BODY);
            Path workers = Path.of(System.getProperty("meridian.build"), "workers");
            String classPath = Bytes.wrap(Machine.disk().read(workers.resolve("class-path")))
                    .toUtf8()
                    .lines()
                    .map(jar -> workers.resolve(jar).toString())
                    .collect(Collectors.joining(":"));
            List<String> command = List.of(
                    System.getProperty("java.home") + "/bin/java",
                    "@" + workers.resolve("worker.options"),
                    "-Xms256m",
                    "-Xmx1g",
                    "-XX:+UseSerialGC",
                    "-Djava.io.tmpdir=" + folder,
                    "-cp",
                    classPath,
                    "--source",
                    "25",
                    EtcdCommand.home()
                            .resolve("testing/bench/src/main/launch/plain-flink")
                            .toString(),
                    kafka.toString(),
                    s3.toString(),
                    name,
                    QUERY);
            try (KafkaConsumer<String, String> results = consumer(name);
                    ChildProcess flink =
                            ChildProcess.start(command, _ -> true, Map.of(), folder.resolve(name + ".log"))) {
                flink.requireAliveFor(Duration.ofSeconds(20));
                return rate(results);
            }
        }

        /** By the times at which the broker received the results. */
        private static double rate(KafkaConsumer<String, String> results) {
            List<Long> times = take(results, RESULTS);
            return RESULTS
                    / 2.0
                    / KEYS
                    * EVENTS_PER_WINDOW
                    / (double) (times.get(RESULTS - 1) - times.get(RESULTS / 2 - 1));
        }

        private static List<Long> take(KafkaConsumer<String, String> results, int count) {
            List<Long> times = new ArrayList<>();
            for (long start = Machine.ticker().nanos(); times.size() < count; ) {
                for (ConsumerRecord<String, String> result : results.poll(Duration.ofSeconds(1))) {
                    if (!result.value().contains("\"n\":" + EVENTS_PER_WINDOW / KEYS + ",")) {
                        throw new BenchFailure("A result is wrong: " + result.value());
                    }
                    times.add(result.timestamp());
                }
                if (Machine.ticker().since(start).compareTo(TIMEOUT) > 0) {
                    throw new BenchFailure("Only " + times.size() + " of " + count + " results have arrived.");
                }
            }
            return times;
        }

        private void deploy(String name, String input) {
            String pipeline = """
            name: %s
            checkpoint: 5s
            sources: {events: {topic: %s, columns: {name: string, amount: bigint, seen: timestamp}, time: {column: seen}}}
            steps: {sums: "%s"}
            sinks: {sums: {from: sums, topic: %1$s}}
            """.formatted(name, input, QUERY);
            flow("run", Folders.write(folder.resolve(name + ".yaml"), pipeline).toString());
        }

        private void flow(String command, String argument) {
            try (ChildProcess process = ChildProcess.start(
                    List.of(launcher(), "flow", command, argument, "--endpoints=" + client),
                    _ -> true,
                    Map.of(),
                    folder.resolve("flow.log"))) {
                process.awaitSuccess(TIMEOUT);
            }
        }

        /** It creates the topic. */
        private KafkaConsumer<String, String> consumer(String topic) {
            KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                    Map.of(
                            "bootstrap.servers",
                            kafka.toString(),
                            "isolation.level",
                            "read_committed",
                            "auto.offset.reset",
                            "earliest"),
                    new StringDeserializer(),
                    new StringDeserializer());
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.position(new TopicPartition(topic, 0));
            return consumer;
        }

        /** One event per millisecond of event time. */
        private void produce(String topic, int from, int to) {
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of(
                            "bootstrap.servers",
                            kafka.toString(),
                            "batch.size",
                            512 << 10,
                            "linger.ms",
                            50,
                            "max.in.flight.requests.per.connection",
                            1),
                    new StringSerializer(),
                    new StringSerializer())) {
                for (int n = from; n < to; n++) {
                    producer.send(new ProducerRecord<>(
                            topic,
                            "{\"name\":\"name" + n % KEYS + "\",\"amount\":" + n % 997 + ",\"seen\":" + n + "}"));
                }
            }
        }
    }
}
