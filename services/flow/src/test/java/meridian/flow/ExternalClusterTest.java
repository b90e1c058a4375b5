package meridian.flow;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.stream.Stream;
import meridian.access.AccessKey;
import meridian.testcluster.Http;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** With a JobManager and a TaskManager from the workers' jars. */
@Tag("process")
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

    private static final String JOB_MANAGER = "entrypoint.StandaloneSessionClusterEntrypoint";

    private final int port = FreePorts.take(2);
    private final List<Process> processes = new ArrayList<>();

    @AutoClose
    private final Pipelines flow = new Pipelines("clusters: {big: {address: '127.0.0.1:%d'}}".formatted(port));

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

        flow.commands.done("flow run --replay " + flow.file(PIPELINE));
        assertThat(flow.awaitMessages("sums", 20).stream().skip(10)).containsExactlyElementsOf(external);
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
        start(JOB_MANAGER);
        produce(150, 330);

        List<String> sums = await("5 sums", () -> checkpointAndReadSums(job), read -> read.size() >= 5);
        assertThat(sums).hasSize(5).doesNotHaveDuplicates();
        assertThat(Http.get(port, "/jobs/" + job).body()).contains("\"state\":\"RUNNING\"");
        flow.killWorker("windows");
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
        Path home = flow.cluster.home();
        Stream.of(
                        "user add flink",
                        "role add flink",
                        "user grant flink flink",
                        "role grant flink readwrite meridian-system/flow/ --prefix --on system-files")
                .forEach(flow.commands::done);
        AccessKey key =
                AccessKey.of(flow.commands.done("token create --user flink").strip());
        Files.writeString(
                home.resolve("config.yaml"),
                """
            rest: {address: 127.0.0.1, bind-address: 127.0.0.1, port: %d}
            jobmanager: {bind-host: 127.0.0.1, rpc: {address: 127.0.0.1, port: %d}}
            s3: {endpoint: "http://127.0.0.1:%d", region: us-east-1, path-style-access: true, access-key: "%s", secret-key: "%s"}
            heartbeat.interval: 1s
            taskmanager:
              host: 127.0.0.1
              bind-host: 127.0.0.1
              cpu.cores: 1
              memory: {task.heap.size: 256m, task.off-heap.size: 0m, managed.size: 256m, network.min: 64m, network.max: 64m, jvm-metaspace.size: 256m,
                framework.heap.size: 128m, framework.off-heap.size: 128m, jvm-overhead.min: 192m, jvm-overhead.max: 192m}
            """.formatted(port, port + 1, flow.cluster.port(0, "files"), key.id(), key.secret()) + settings);
        start(JOB_MANAGER);
        start("taskexecutor.TaskManagerRunner");
    }

    private void start(String main) throws IOException {
        Path home = flow.cluster.home();
        processes.add(new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "@" + Pipelines.WORKERS.resolve("worker.options"),
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:AOTCache=" + Pipelines.WORKERS.resolve("worker.aot"),
                        "-Djava.io.tmpdir=" + home,
                        "-cp",
                        Pipelines.classPath(),
                        "org.apache.flink.runtime." + main,
                        "--configDir",
                        home.toString())
                .redirectErrorStream(true)
                .redirectOutput(new File("target/" + main + ".log"))
                .start());
    }
}
