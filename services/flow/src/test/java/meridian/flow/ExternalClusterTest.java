package meridian.flow;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import meridian.testcluster.Http;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs pipelines on Apache's distribution of Flink, which has Java 17, no file system for S3 and no credentials. */
@Tag("conformance")
@Isolated("Flink must fail over within the 30 s after which the node replaces a frozen worker")
class ExternalClusterTest {
    private static final String PIPELINE = """
        name: windows
        checkpoint: 1s
        sources: {events: {topic: events, columns: {n: int, seen: timestamp}, require: [n <> 7], time: {column: seen}}}
        steps:
          sums: SELECT window_start, SUM(n) AS n FROM TUMBLE(TABLE events, DESCRIPTOR(seen), INTERVAL '1' MINUTE) GROUP BY window_start, window_end
        sinks: {sums: {from: sums, topic: sums}}
        """;

    private static final String AGES = """
        name: ages
        checkpoint: 1s
        parallelism: 2
        sources: {visits: {keys: {prefix: visit/}, bounded: %s, columns: {key: string, who: string}}}
        lookups: {users: {keys: {prefix: user/}, columns: {key: string, age: int}, cache: 1m}}
        steps:
          timed: SELECT who, PROCTIME() AS arrived FROM visits
          ages: SELECT age, COUNT(*) AS n FROM timed v JOIN users FOR SYSTEM_TIME AS OF v.arrived u ON u.key = 'user/' || who GROUP BY age
        sinks:
          ages: {from: ages, keys: {prefix: age/}, key: age}
        """;

    private final int port = FreePorts.take(2);
    private final List<Process> processes = new ArrayList<>();

    @AutoClose
    private final Pipelines flow = new Pipelines("clusters: {big: {address: '127.0.0.1:%d'}}".formatted(port));

    @BeforeAll
    static void requireFlink() {
        assumeTrue(System.getenv("FLINK_HOME") != null || System.getenv("CI") != null, "FLINK_HOME is not set");
    }

    @AfterEach
    void stop() {
        flow.pauseAll();
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void the_same_file_gives_the_same_result_although_the_worker_is_killed() throws IOException {
        startFlink("");
        flow.topics("events", "sums");
        produce(0, 150);
        flow.run(PIPELINE);
        flow.awaitMessages("sums", 2);
        flow.commands.done("flow run --cluster big " + flow.file(PIPELINE));
        produce(150, 330);
        flow.awaitMessages("sums", 5);
        flow.killWorker("windows");
        produce(330, 610);
        flow.awaitStatus("windows", "(?s)is running.*Flink cluster +big.*sources.events +610 ");
        List<String> external = flow.awaitMessages("sums", 10);
        assertThat(external).hasSize(10).startsWith("{'window_start':'1970-01-01T00:00:00','n':1763}");

        flow.run(PIPELINE);
        produce(610, 670);
        List<String> moved = flow.awaitMessages("sums", 11);

        flow.commands.done("flow run --replay " + flow.file(PIPELINE));
        assertThat(flow.awaitMessages("sums", 22).stream().skip(11)).containsExactlyElementsOf(moved);
    }

    @Test
    void with_zookeeper_a_job_survives_the_loss_of_its_job_manager() throws IOException {
        startFlink(
                "high-availability: {type: zookeeper, storageDir: '%s', zookeeper: {quorum: '127.0.0.1:%d', client.session-timeout: 10s}}"
                        .formatted(flow.cluster.home().resolve("ha").toUri(), flow.cluster.port(0, "zookeeper")));
        flow.topics("events", "sums");
        produce(0, 150);
        flow.commands.done("flow run --cluster big " + flow.file(PIPELINE));
        flow.awaitMessages("sums", 2);
        String job = flow.commands.done("zk ls /flink/default/jobs").strip();
        // Its worker would submit a new job.
        String worker = Long.toString(flow.worker("windows").pid());
        new ProcessBuilder("kill", "-STOP", worker).start().onExit().join();

        processes.getFirst().destroyForcibly().onExit().join();
        start("jobmanager");
        produce(150, 330);

        List<String> sums = await("5 sums", () -> checkpointAndReadSums(job), read -> read.size() >= 5);
        assertThat(sums).hasSize(5).doesNotHaveDuplicates();
        assertThat(Http.get(port, "/jobs/" + job).body()).contains("\"state\":\"RUNNING\"");
        flow.killWorker("windows");
    }

    @Test
    void a_batch_reads_looks_up_and_writes_keys_and_files_from_the_task_managers() throws IOException {
        startFlink("");
        visit(0, 20);
        flow.topics("ages");
        flow.upload(
                "lake/age.proto", "syntax = 'proto3'; message Age { int32 age = 1; int64 n = 2; }".replace('\'', '"'));
        String sinks = """
              files: {from: ages, files: "s3://lake/ages"}
              topic: {from: ages, topic: ages, format: protobuf, schema: {file: "s3://lake/age.proto", message: Age}}
            """;

        assertThat(flow.commands.done("flow run --cluster big " + flow.file(AGES.formatted(true) + sinks)))
                .contains("has finished");

        awaitVisitsPerAge(4);
        assertThat(flow.commands.done("files ls s3://lake/ages/")).contains(".parquet");
        assertThat(flow.awaitMessages("ages", 5)).hasSize(5);
    }

    @Test
    void a_packaged_job_runs_without_a_worker_and_survives_the_loss_of_its_task_manager() throws IOException {
        Path home = flow.cluster.home();
        String file = flow.file(AGES.formatted(false));
        flow.commands.done("flow package --to s3://lake/ages.jar " + file);
        flow.commands.done("files cp s3://lake/ages.jar " + home.resolve("ages.jar"));
        configure("execution.checkpointing.dir: '" + home.resolve("checkpoints").toUri() + "'");
        start("application", "--jars", home.resolve("ages.jar").toUri().toString());
        start("taskmanager");
        visit(0, 10);
        awaitVisitsPerAge(2);

        // A newer jar does not end the job of this one.
        flow.commands.done("flow package --to s3://lake/newer.jar " + file);
        processes.getLast().destroyForcibly().onExit().join();
        start("taskmanager");
        visit(10, 20);
        awaitVisitsPerAge(4);

        assertThat(flow.commands.fails("flow run " + file)).contains("is packaged", "--replay");
        assertThat(flow.commands.fails("flow replay ages --yes")).contains("is packaged");
        flow.commands.done("flow stop ages --yes");
        assertThat(flow.commands.done("user list")).doesNotContain("ages");
    }

    private void visit(int from, int to) {
        for (int n = from; n < to; n++) {
            flow.commands.done("kv put user/%d {\"age\":%d}".formatted(n, n % 5));
            flow.commands.done("kv put visit/%d {\"who\":%<d}".formatted(n));
        }
    }

    private void awaitVisitsPerAge(int count) {
        flow.commands.until("kv get --prefix age/", "(?s)(\"n\":" + count + "}.*){5}");
    }

    /** Results are committed at checkpoints, which a frozen worker does not trigger. */
    private List<String> checkpointAndReadSums(String job) {
        try {
            Http.post(port, "/jobs/" + job + "/checkpoints", "{}");
        } catch (CompletionException _) {
            // The JobManager is still starting.
        }
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        return flow.messages("sums");
    }

    private void produce(int from, int to) {
        flow.produce(
                "events",
                IntStream.range(from, to)
                        .mapToObj(n -> "{'n':%d,'seen':%d}".formatted(n, n * 1000))
                        .toArray(String[]::new));
    }

    private void startFlink(String settings) throws IOException {
        configure(settings);
        start("jobmanager");
        start("taskmanager");
    }

    private void configure(String settings) throws IOException {
        Files.writeString(flow.cluster.home().resolve("config.yaml"), """
            rest: {address: 127.0.0.1, bind-address: 127.0.0.1, port: %d}
            jobmanager: {bind-host: 127.0.0.1, rpc: {address: 127.0.0.1, port: %d}}
            taskmanager: {host: 127.0.0.1, bind-host: 127.0.0.1, numberOfTaskSlots: 2}
            user.artifacts.base-dir: artifacts
            heartbeat.interval: 1s
            """.formatted(port, port + 1) + settings);
    }

    private void start(String role, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("src/test/stock-flink", role, flow.cluster.home().toString()));
        command.addAll(List.of(arguments));
        processes.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(new File("target/" + role + ".log"))
                .start());
    }
}
