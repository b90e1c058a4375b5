package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.backup.repository.Repository;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Hashes;
import meridian.base.Machine;
import meridian.s3.StorageLocation;
import meridian.store.Outbox;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;

/** An application on four regions that writes a different marker through each protocol, always through the node in us. */
final class MarkedShop implements AutoCloseable {
    static final int US = 3;
    static final String RESTRICTED = "home: west\nresidency: [west, north, south]\n";
    static final String STRICT = RESTRICTED + "residency-strict: true\n";
    static final String UNRESTRICTED = "home: us\n";
    static final Duration TIMEOUT = Duration.ofMinutes(6);

    static final Path WORKERS = Path.of(System.getProperty("meridian.workers", "../../target/builds/current/workers"))
            .toAbsolutePath();

    private static final String FILE = """
            name: shop
            survive: region
            spaces:
              orders:
              stock: {sharded: true}
            topics:
              orders:
              sums:
            queues:
              mail:
            bridges:
              history: {subject: shop.>, to-topic: sums}
            buckets:
              invoices:
            databases:
              shop:
            pipelines:
              sums:
                checkpoint: 3s
                sources:
                  orders: {topic: orders, columns: {id: string}}
                steps:
                  counted: SELECT REVERSE(id) AS id, COUNT(*) AS n FROM orders GROUP BY REVERSE(id)
                sinks:
                  result: {from: counted, cache: {prefix: 'shop:sum:'}, key: id}
            services:
              web:
                build: site
                command: [sh, -c, 'rev line; exec python3 -m http.server --bind $(HOST) $(PORT)']
                secrets: [KEY]
                route: /web
            gateway:
              listeners:
                main: {address: '127.0.0.1:GATEWAY'}
              services:
                pages: {discover: {by: registry, name: shop-web}}
              routes:
                - {match: {path: /*}, service: pages, cache: {ttl: 1h}}
            """;

    /** Only what the failures need, since each {@code apply} of a pipeline starts a worker. */
    private static final String SMALL_FILE = """
            name: shop
            survive: region
            topics:
              mail:
              sums:
            services:
              web:
                build: site
                command: [python3, -m, http.server, --bind, $(HOST), $(PORT)]
                watch: 0s
                route: /web
            gateway:
              listeners:
                main: {address: '127.0.0.1:GATEWAY'}
              services:
                pages: {discover: {by: registry, name: shop-web}}
              routes:
                - {match: {path: /*}, service: pages}
            """;

    private static final String CRASHING = "  broken: {build: broken, command: 'rev crash; exit 7'}";

    enum Marker {
        KEY,
        VALUE,
        SHARDED_VALUE,
        OUTBOX,
        MESSAGE,
        QUEUED,
        SUBJECT,
        OBJECT_NAME,
        TINY_OBJECT,
        SMALL_OBJECT,
        LARGE_OBJECT,
        ROW,
        CACHE_KEY,
        CACHE_VALUE,
        PIPELINE_STATE,
        DEAD_LETTER,
        PAGE,
        LOG,
        SPAN,
        CRASH_OUTPUT,
        RELEASE_COMMAND_OUTPUT,
        JOB_OUTPUT,
        RUN_ARGUMENT,
        PIPELINE_ERROR,
        REQUEST_PATH;

        /** The markers of {@link MarkedShop#write}. The others are those of failures and of traced requests. */
        static final Set<Marker> CONTENT = EnumSet.range(KEY, SPAN);

        /** It is random, so that a compressor has to copy it. */
        String text() {
            return HexFormat.of()
                    .formatHex(Hashes.sha256().digest(Bytes.utf8(name()).array()), 0, 12);
        }

        /** Returns a text that becomes the marker only where it is processed. */
        String reversed() {
            return new StringBuilder(text()).reverse().toString();
        }
    }

    final TestCluster cluster;
    final ClusterCommands commands;
    private final Path folder;
    private final Disk disk = Machine.disk();
    private final int gateway = FreePorts.take(4);

    MarkedShop(Path folder) {
        this(folder, "{}");
    }

    /** @param settings further ones for all nodes */
    MarkedShop(Path folder, String settings) {
        this.folder = folder;
        disk.createFolders(folder.resolve("west"));
        cluster = TestCluster.inRegions("west", "north", "south", "us")
                .with(Components.ALL)
                .settings("""
                flow: {workers: '%s'}
                autoscale: {process: {enabled: true}}
                deploy: {secrets-key: '%s'}
                cache: {persistence: always}
                audit: {writes: true}
                edge: {key: gateway}
                telemetry: {flush-interval: 1s}
                net: {silence-max: 10s}
                spaces: {replace-after: 20s}
                kafka: {settings: {log.segment.delete.delay.ms: 1000, log.initial.task.delay.ms: 1000}}
                backup: {every: 0s, to: {url: '%s'}, regions: {west: {url: '%s'}}}
                """.formatted(
                                WORKERS, file("key", "5a".repeat(32)), folder.resolve("main"), folder.resolve("west")))
                .settings(settings)
                .start();
        commands = new ClusterCommands(cluster);
        file("site/line", Marker.LOG.reversed() + "\n");
        file("site/page.txt", Marker.PAGE.text());
    }

    private Path file(String name, String content) {
        disk.createFolders(folder.resolve(name).resolveSibling(""));
        disk.replace(folder.resolve(name), Bytes.utf8(content).array());
        return folder.resolve(name);
    }

    private String inUs(String input, String line, String... more) {
        return commands.pipe(
                input,
                Stream.concat(
                                Stream.of((line + " --endpoints 127.0.0.1:" + cluster.port(US, "client")).split(" ")),
                                Stream.of(more))
                        .toArray(String[]::new));
    }

    /** The residency is stored before the secret and the build are, as the guide advises. */
    void create(String placement) {
        prepare(placement);
        apply(placement);
    }

    void prepare(String placement) {
        inUs("", "apply " + file("app.yaml", placement + "name: shop"));
        inUs("", "kv put gateway", "cache: {disk: 64MiB, memory: 16MiB, buffers: 16MiB}");
        inUs("a secret", "secret set KEY --app shop");
    }

    void apply(String placement) {
        inUs("", "apply " + file("app.yaml", placement + FILE.replace("GATEWAY", Integer.toString(gateway))));
    }

    void write() {
        inUs("", "kv put --space orders " + Marker.KEY.text() + " " + Marker.VALUE.text());
        inUs("", "kv put --space stock tea " + Marker.SHARDED_VALUE.text());
        inUs(
                "",
                "kv put --space orders "
                        + Outbox.key("sums", "1", Optional.empty()).toUtf8() + " " + Marker.OUTBOX.text());
        inUs(
                "{\"id\": \"%s\", \"note\": \"%s\"}\n%s\n"
                        .formatted(Marker.PIPELINE_STATE.reversed(), Marker.MESSAGE.text(), Marker.DEAD_LETTER.text()),
                "kafka topic produce orders");
        inUs(Marker.QUEUED.text() + "\n", "kafka topic produce mail");
        inUs("", "message request shop.paid " + Marker.SUBJECT.text());
        inUs(
                "",
                "files cp " + file("object", Marker.TINY_OBJECT.text()) + " s3://invoices/"
                        + Marker.OBJECT_NAME.text());
        inUs("", "files cp " + file("object", Marker.SMALL_OBJECT.text().repeat(100)) + " s3://invoices/small");
        // Each large object has three replicas on four nodes.
        for (int i = 0; i < 12; i++) {
            inUs(
                    "",
                    "files cp " + file("object", "name\n" + (Marker.LARGE_OBJECT.text() + "\n").repeat(1000))
                            + " s3://invoices/large/" + i + ".csv");
        }
        inUs("", "sql shell shop", "--", "-c", "CREATE TABLE orders AS SELECT '" + Marker.ROW.text() + "' AS name");
        inUs("", "cache set shop:" + Marker.CACHE_KEY.text() + " " + Marker.CACHE_VALUE.text());
        long now = Machine.clock().unixNanos();
        String span = """
                {"resourceSpans": [{"scopeSpans": [{"spans": [{"traceId": "%s", "spanId": "%s", "name": "%s", "startTimeUnixNano": "%d", "endTimeUnixNano": "%<d"}]}]}]}
                """.formatted("ab".repeat(16), "cd".repeat(8), Marker.SPAN.text(), now);
        assertThat(Http.post(
                                cluster.port(US, "telemetry") + 1,
                                "/v1/traces",
                                span,
                                "Content-Type",
                                "application/json",
                                "meridian-application",
                                "shop")
                        .statusCode())
                .isEqualTo(200);
    }

    /** Reads the markers through the node in us, which makes copies there unless a residency forbids it. */
    void read() {
        assertThat(inUs("", "kv get --space orders " + Marker.KEY.text())).contains(Marker.VALUE.text());
        assertThat(inUs("", "kv get --space stock tea")).contains(Marker.SHARDED_VALUE.text());
        assertThat(inUs("", "cache get shop:" + Marker.CACHE_KEY.text())).contains(Marker.CACHE_VALUE.text());
        assertThat(inUs("", "files ls s3://invoices")).contains(Marker.OBJECT_NAME.text());
        assertThat(inUs("", "query", "SELECT name, count(*) FROM 's3://invoices/large/' GROUP BY name"))
                .contains(Marker.LARGE_OBJECT.text(), "12000");
        assertThat(inUs("", "query", "SELECT note FROM 'topic://orders'")).contains(Marker.MESSAGE.text());
        inUs("", "sql shell shop", "--", "-c", "SELECT 1 / count(*) FROM orders");
        assertThat(Http.get(gateway + US, "/page.txt").body()).isEqualTo(Marker.PAGE.text());
        Await.until(
                "the pipeline's result",
                TIMEOUT,
                () -> commands.exitCode("cache get shop:sum:" + Marker.PIPELINE_STATE.text()) == 0);
        Await.until(
                "the span",
                TIMEOUT,
                () -> Http.get(cluster.port(US, "client"), "/api/v1/traces/" + "ab".repeat(16))
                        .body()
                        .contains(Marker.SPAN.text()));
        Await.until(
                "the log",
                TIMEOUT,
                () -> inUs("", "query", "SELECT body FROM logs").contains(Marker.LOG.text()));
    }

    /** Lets two releases, a job and a command fail through the node in us, and checks that each shows its output. */
    void failPrograms(String placement) {
        file("broken/crash", Marker.CRASH_OUTPUT.reversed() + "\n");
        file("broken/before", Marker.RELEASE_COMMAND_OUTPUT.reversed() + "\n");
        file("broken/job", Marker.JOB_OUTPUT.reversed() + "\n");
        assertThat(commands.fails("apply " + fileWith(placement, CRASHING) + throughUs()))
                .contains("has failed, and was rolled back", Marker.CRASH_OUTPUT.text());
        String migrating = "  broken: {build: broken, command: [sleep, 600], before: 'rev before; exit 7'}";
        assertThat(commands.fails("apply " + fileWith(placement, migrating) + throughUs()))
                .contains("the release command of broken", Marker.RELEASE_COMMAND_OUTPUT.text());

        inUs("", "apply " + fileWith(placement, "jobs: {report: {build: broken, command: 'rev job; exit 7'}}"));
        assertThat(commands.run("app run shop report" + throughUs())).contains(Marker.JOB_OUTPUT.text());
        assertThat(inUs("", "app run shop web -- echo " + Marker.RUN_ARGUMENT.text()))
                .contains(Marker.RUN_ARGUMENT.text());
        assertThat(commands.exitCode("app run shop web" + throughUs() + " -- " + Marker.RUN_ARGUMENT.text()))
                .isNotZero();
    }

    void applySmall(String placement) {
        inUs("", "apply " + fileWith(placement, ""));
    }

    /** Returns the small file with further lines after its service. */
    private Path fileWith(String placement, String lines) {
        String text = SMALL_FILE.replace("GATEWAY", Integer.toString(gateway));
        return file("app.yaml", placement + text.replace("\ngateway:", "\n" + lines + "\ngateway:"));
    }

    private String throughUs() {
        return " --endpoints 127.0.0.1:" + cluster.port(US, "client");
    }

    /**
     * Runs a pipeline whose error quotes a message. The error is in a table function, where Flink cannot skip a row.
     */
    void failPipeline() {
        inUs("{\"id\": \"%s\"}\n".formatted(Marker.PIPELINE_ERROR.reversed()), "kafka topic produce mail");
        inUs("", "flow run --no-wait " + file("numbers.yaml", """
                name: numbers
                sources: {mail: {topic: mail, columns: {id: string}}}
                steps: {parsed: 'SELECT n FROM mail, UNNEST(ARRAY[CAST(REVERSE(id) AS INT)]) AS t(n)'}
                sinks: {result: {from: parsed, topic: sums}}
                """));
        Await.await(
                "the pipeline's error",
                () -> commands.done("flow show numbers"),
                text -> text.matches("(?s).*last error[^\n]*" + Marker.PIPELINE_ERROR.text() + ".*"));
    }

    /** Sends a request that is part of a sampled trace to a gateway in an allowed region. */
    void sendTracedRequest() {
        String parent = "00-" + "12".repeat(16) + "-" + "34".repeat(8) + "-01";
        Await.until("the service's page", () -> Http.get(gateway, "/page.txt").statusCode() == 200);
        assertThat(Http.get(gateway, "/" + Marker.REQUEST_PATH.text(), "traceparent", parent)
                        .statusCode())
                .isEqualTo(404);
    }

    /** With a strict residency the node in us shows nothing of the failures, and the others still do. */
    void assertUsHidesFailures() {
        String release = "app release shop "
                + commands.done("app releases shop").replaceFirst("(?s).*\n(\\d+) [^\n]*release command.*", "$1");
        for (String line : List.of(
                "apply " + fileWith(STRICT, CRASHING),
                "app logs shop",
                "scale logs shop.web",
                release,
                "app run shop report",
                "flow show numbers",
                "flow logs numbers")) {
            String output = commands.run(line + throughUs());
            assertThat(output).as(line).contains("is strict");
            assertThat(markersIn(output)).as(line).isEmpty();
        }
        assertThat(commands.done(release)).contains(Marker.RELEASE_COMMAND_OUTPUT.text());
        assertThat(commands.done("flow show numbers")).contains(Marker.PIPELINE_ERROR.text());
    }

    void assertExportsAreRefused() {
        commands.done("kafka topic create public");
        Path pipeline = file(
                "leak.yaml",
                "name: leak\nsources: {a: {topic: orders, columns: {id: string}}}\nsinks: {b: {from: a, topic: public}}");
        for (String line : List.of(
                "flow run " + pipeline,
                "message bridge create leak --subject > --to-topic public",
                "kafka topic set orders --residency west --survive none")) {
            assertThat(commands.fails(line)).as(line).contains("would violate a residency");
        }
    }

    void assertUsRefuses() {
        String node = " --endpoints 127.0.0.1:" + cluster.port(US, "client");
        for (String line : List.of("files ls s3://invoices", "query from'topic://orders'")) {
            assertThat(commands.fails(line + node)).as(line).contains("is strict");
        }
        assertThat(commands.exitCode("sql shell shop" + node + " -- -c SELECT")).isNotZero();
        assertThat(Http.get(gateway + US, "/page.txt").statusCode()).isEqualTo(451);
        assertThat(Http.get(gateway + 1, "/page.txt").statusCode()).isEqualTo(200);
    }

    void backUp() {
        inUs("", "backup now");
    }

    void awaitCompliance() {
        commands.done("region residency --wait 240");
    }

    private static Stream<Marker> markersIn(byte[] content) {
        return markersIn(new String(content, StandardCharsets.ISO_8859_1));
    }

    static Stream<Marker> markersIn(String text) {
        return Stream.of(Marker.values()).filter(marker -> text.contains(marker.text()));
    }

    /** Returns the markers in the files of the node in us, by the subfolder of its data folder. */
    Map<String, Set<Marker>> markersInUs() {
        Map<String, Set<Marker>> found = new TreeMap<>();
        Path data = cluster.dataFolder(US);
        for (Path file : disk.walk(data)) {
            try {
                markersIn(disk.read(file))
                        .forEach(marker -> found.computeIfAbsent(
                                        data.relativize(file).getName(0).toString(), _ -> new TreeSet<>())
                                .add(marker));
            } catch (UncheckedIOException _) {
                assertThat(file).as("it has been deleted meanwhile").doesNotExist();
            }
        }
        return found;
    }

    /** Returns the size of the chunks in us. They would have what is always compressed or encrypted: secrets, builds, archives and telemetry. */
    long chunkBytesInUs() {
        Path files = cluster.dataFolder(US).resolve("files");
        return disk.walk(files).stream()
                .filter(file -> file.toString().endsWith(".volume"))
                .mapToLong(disk::size)
                .sum();
    }

    /** Returns the markers in the decompressed records of a destination's newest backup. */
    Set<Marker> markersInBackup(String destination) {
        Repository repository = new Repository(
                new StorageLocation(folder.resolve(destination).toString(), "", Optional.empty(), Optional.empty())
                        .open(disk),
                Encryption.NONE);
        Set<Marker> found = new TreeSet<>();
        repository
                .manifest(repository.find(""))
                .stored()
                .forEach(item -> repository
                        .records(item, _ -> {})
                        .forEachRemaining(record -> markersIn(record).forEach(found::add)));
        return found;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
