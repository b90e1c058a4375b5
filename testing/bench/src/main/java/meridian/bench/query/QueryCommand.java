package meridian.bench.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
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
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code bench query}. */
@Command(
        name = "query",
        description =
                "Runs queries over ten million rows of Parquet on a node and on plain DuckDB, in turn, and over the last minute of two topics.")
public final class QueryCommand implements Callable<Integer> {
    private static final int ROUNDS = 3;
    private static final int REPETITIONS = 10;
    private static final int WARM_UP_REQUESTS = 300;
    private static final int RECENT_MESSAGES = 1000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A worker opens its next instance after a query, which must not slow down the peer. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final String OBJECT = "s3://lake/orders.parquet";
    private static final String ROWS =
            "select range id, hash(id) % 500000 customer, 'country' || hash(id + 1) % 50 country, (hash(id + 2) % 100000 / 100)::decimal(9, 2) amount,"
                    + " timestamp '2026-01-01' + to_seconds(3 * id) placed from range(10000000)";
    private static final List<Map.Entry<String, String>> QUERIES = List.of(
            Map.entry("filter and sum", "select sum(amount) from '%s' where country = 'country7'"),
            Map.entry(
                    "600 groups",
                    "select sum(amount), country, date_trunc('month', placed) from '%s' group by all order by all"),
            Map.entry(
                    "top of 500,000 groups",
                    "select sum(amount), customer from '%s' group by all order by all desc limit 10"),
            Map.entry(
                    "join",
                    "select count(*) from '%s' join (select customer, max(amount) most from '%<s' group by all) using (customer) where amount > most / 2"));

    private final Map<String, List<Double>> values = new LinkedHashMap<>();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (Cleanup cleanup = Cleanup.atExit();
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            Path folder = Folders.createTemporary(Path.of(System.getProperty("java.io.tmpdir")));
            cleanup.later(() -> Folders.delete(folder));
            List<Address> ports = FreePorts.findPattern(List.of(0, 1, 2, 3, 4, 5, 6, 7));
            Path config = Folders.write(folder.resolve("node.yaml"), """
                node: {id: n1, data: meridian}
                client: {listen: "%s"}
                peer: {listen: "%s"}
                metrics: {listen: "%s"}
                files: {listen: "%s"}
                query: {idle-timeout: 5s}
                flow: {startup: never}
                kafka: {listen: "%s", settings: {auto.create.topics.enable: true}}
                cache: {startup: never}
                messaging: {startup: never}
                zookeeper: {startup: never}
                registry: {startup: never}
                """.formatted(
                            ports.subList(0, 5).toArray()));
            Node node = new Node(http, folder, ports.get(0), ports.get(2));
            ChildProcess process = node.launch("up", "--foreground", "--config", config.toString());
            cleanup.later(process::close);
            Process plain = startPlain();
            cleanup.later(plain::destroy);
            process.requireAliveFor(Duration.ofSeconds(10));

            Path file = folder.resolve("orders.parquet");
            node.command("query", ROWS, "--file=" + file, "--endpoints=" + node.client);
            node.command("files", "mb", "s3://lake", "--config=" + config);
            node.command("files", "cp", file.toString(), OBJECT, "--config=" + config);
            for (int i = 0; i < WARM_UP_REQUESTS; i++) {
                node.query("select count(*) from '" + OBJECT + "'");
            }
            for (int round = 0; round < ROUNDS; round++) {
                compare(node, plain, file);
            }
            for (int round = 0; round < ROUNDS; round++) {
                ProcessHandle.of(process.id())
                        .orElseThrow()
                        .children()
                        .forEach(worker ->
                                worker.onExit().orTimeout(1, TimeUnit.MINUTES).join());
                long start = Machine.ticker().nanos();
                node.command("query", QUERIES.getFirst().getValue().formatted(OBJECT), "--endpoints=" + node.client);
                record("s for `meridian query` after idle", millisSince(start) / 1000);
            }
            // This comes last, because it starts a broker, which is a child process that does not exit.
            compareTopics(node, ports.get(4));
        }
        Table table = new Table("", "median (min – max)");
        values.forEach((name, all) -> table.add(name, Spread.format("%.2f", all)));
        spec.commandLine().getOut().println(table.text());
        return 0;
    }

    private static Process startPlain() throws IOException {
        Path workers = Path.of(System.getProperty("meridian.build"), "workers");
        return new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        Bytes.wrap(Machine.disk().read(workers.resolve("query-class-path")))
                                .toUtf8()
                                .strip()
                                .replace('\n', ':'),
                        "--source",
                        "25",
                        EtcdCommand.home()
                                .resolve("testing/bench/src/main/launch/plain-duckdb")
                                .toString())
                .directory(workers.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private void compare(Node node, Process plain, Path file) throws IOException, InterruptedException {
        double allOurs = 0;
        double allTheirs = 0;
        for (var query : QUERIES) {
            double ours = 0;
            double theirs = 0;
            // The first one is a warm-up.
            for (int i = 0; i <= REPETITIONS; i++) {
                long start = Machine.ticker().nanos();
                String result = node.query(query.getValue().formatted(OBJECT));
                ours += i == 0 ? 0 : millisSince(start);
                LockSupport.parkNanos(PAUSE.toNanos());
                start = Machine.ticker().nanos();
                plain.outputWriter()
                        .append(query.getValue().formatted(file))
                        .append('\n')
                        .flush();
                if (!result.equals(plain.inputReader().readLine())) {
                    throw new BenchFailure("The results of \"" + query.getKey() + "\" differ.");
                }
                theirs += i == 0 ? 0 : millisSince(start);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
            record(query.getKey() + ", ms of plain DuckDB", theirs / REPETITIONS);
            record(query.getKey() + ", Meridian / plain", ours / theirs);
            allOurs += ours;
            allTheirs += theirs;
        }
        record("all, Meridian / plain", allOurs / allTheirs);
    }

    private void compareTopics(Node node, Address kafka) throws IOException, InterruptedException {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", kafka.toString()), new StringSerializer(), new StringSerializer())) {
            fill(producer, "small", 100_000);
            fill(producer, "large", 10_000_000);
        }
        // The first round is a warm-up.
        for (int round = 0; round <= ROUNDS; round++) {
            double small = 0;
            double large = 0;
            for (int i = 0; i < REPETITIONS; i++) {
                small += queryLastMinute(node, "small");
                large += queryLastMinute(node, "large");
            }
            if (round > 0) {
                record("last minute of 100,000 messages, ms", small / REPETITIONS);
                record("last minute, 10 million / 100,000 messages", large / small);
            }
        }
    }

    /** The last messages have a future timestamp, so that all queries select the same ones. */
    private static void fill(KafkaProducer<String, String> producer, String topic, int messages) {
        Instant now = Instant.ofEpochMilli(Machine.clock().unixMillis());
        for (int n = 0; n < messages; n++) {
            // Kafka indexes only timestamps that increase, as those of a live topic do.
            Instant time = now.plus(Duration.ofMinutes(n < messages - RECENT_MESSAGES ? -30 : 30))
                    .plusMillis(n / 100);
            producer.send(new ProducerRecord<>(topic, 0, time.toEpochMilli(), "", "{\"n\":" + n + "}"));
        }
    }

    private static double queryLastMinute(Node node, String topic) throws IOException, InterruptedException {
        LockSupport.parkNanos(PAUSE.toNanos());
        long start = Machine.ticker().nanos();
        String count =
                node.query("select count(n) from 'topic://" + topic + "' where _timestamp > now() - interval 1 minute");
        if (!count.equals("[" + RECENT_MESSAGES + "]")) {
            throw new BenchFailure("The last minute of topic " + topic + " has " + count + " messages.");
        }
        return millisSince(start);
    }

    private static double millisSince(long start) {
        return Machine.ticker().since(start).toNanos() / 1e6;
    }

    private void record(String name, double value) {
        values.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
    }

    private record Node(HttpClient http, Path folder, Address client, Address admin) {
        private static final ObjectMapper JSON = new ObjectMapper();

        ChildProcess launch(String... words) {
            return ChildProcess.start(
                    Stream.concat(
                                    Stream.of(EtcdCommand.home()
                                            .resolve("meridian")
                                            .toString()),
                                    Stream.of(words))
                            .toList(),
                    _ -> true,
                    Map.of(),
                    folder.resolve(words[0] + ".log"));
        }

        void command(String... words) {
            try (ChildProcess process = launch(words)) {
                process.awaitSuccess(TIMEOUT);
            }
        }

        /** As the console does. Returns the first column. */
        String query(String sql) throws IOException, InterruptedException {
            JsonNode status = post("run", Map.of("sql", sql, "format", "TABLE", "rowsMax", 1000));
            while (!status.path("complete").asBoolean()) {
                status = post(status.path("id").asText() + "/poll", Map.of());
            }
            return JSON.readTree(status.path("data").binaryValue())
                    .path("rows")
                    .valueStream()
                    .map(row -> row.path(0).asText())
                    .toList()
                    .toString();
        }

        private JsonNode post(String call, Object body) throws IOException, InterruptedException {
            return JSON.readTree(send(HttpRequest.newBuilder(URI.create("http://" + admin + "/api/v1/queries/" + call))
                    .headers("Content-Type", "application/json", "X-Meridian-Console", "1")
                    .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))));
        }

        private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
            HttpResponse<String> response =
                    http.send(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new BenchFailure(response + ": " + response.body());
            }
            return response.body();
        }
    }
}
