package meridian.worker.patch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.base.Poll;
import meridian.worker.engine.RunningJob;
import org.apache.flink.api.common.eventtime.WatermarkGenerator;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.client.program.ClusterClient;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.streaming.api.functions.ProcessFunction;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.util.Collector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs one job, whose source has one record and is idle when it ends. */
@Tag("node")
@Isolated("lists the ports of this process")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class FlinkPatchesTest {
    private final List<String> checkpoints = new CopyOnWriteArrayList<>();
    private final List<String> socketsBefore;
    private final ClusterClient<?> cluster;
    private Map<String, Object> results = Map.of();

    FlinkPatchesTest() throws IOException {
        socketsBefore = listeningSockets();
        cluster = EmbeddedFlink.start(1, checkpoints::add).join();
    }

    private static final class Idle implements WatermarkGenerator<Long> {
        @Override
        public void onEvent(Long event, long time, WatermarkOutput output) {
            output.markIdle();
        }

        @Override
        public void onPeriodicEmit(WatermarkOutput output) {}
    }

    private static final class Load extends ProcessFunction<Long, Long> {
        @Override
        public void processElement(Long value, ProcessFunction<Long, Long>.Context context, Collector<Long> out) {
            RuntimeContext runtime = getRuntimeContext();
            runtime.getLongCounter("waiting")
                    .add(FlinkPatches.idlePercent(runtime) + FlinkPatches.backPressurePercent(runtime));
            out.collect(value);
        }
    }

    private static final class Window extends KeyedProcessFunction<Long, Long, Long> {
        @Override
        public void processElement(
                Long value, KeyedProcessFunction<Long, Long, Long>.Context context, Collector<Long> out) {
            context.timerService().registerEventTimeTimer(1000);
        }

        @Override
        public void onTimer(
                long time, KeyedProcessFunction<Long, Long, Long>.OnTimerContext context, Collector<Long> out) {
            getRuntimeContext().getLongCounter("closed").add(1);
        }
    }

    @BeforeAll
    void run(@TempDir Path folder) {
        FlinkPatches.check();
        StreamExecutionEnvironment job = new StreamExecutionEnvironment(Configuration.fromMap(Map.of(
                "parallelism.default",
                "1",
                "restart-strategy.type",
                "none",
                "execution.checkpointing.interval",
                "200 ms",
                "execution.checkpointing.externalized-checkpoint-retention",
                "RETAIN_ON_CANCELLATION",
                "execution.checkpointing.dir",
                folder.toUri().toString())));
        job.fromSource(
                        new NumberSequenceSource(1, 1),
                        WatermarkStrategy.<Long>forGenerator(context -> new Idle()),
                        "source")
                .transform("load", Types.LONG, new FinalWatermarkOperator<>(new Load()))
                .keyBy(value -> value, Types.LONG)
                .process(new Window())
                .sinkTo(new DiscardingSink<>());
        results = RunningJob.submit(cluster, job.getStreamGraph().getJobGraph()).awaitSuccess();
    }

    @AfterAll
    void stop() {
        cluster.shutDownCluster();
    }

    @Test
    void the_windows_of_an_idle_source_close_at_its_end() {
        assertThat(results).containsEntry("closed", 1L);
    }

    @Test
    void a_function_reads_the_load_of_its_task() {
        assertThat((Long) results.get("waiting")).isBetween(0L, 100L);
    }

    @Test
    void the_last_checkpoint_is_reported_and_outlives_the_job() {
        Path metadata = Path.of(URI.create(checkpoints.getLast())).resolve("_metadata");
        // Flink would delete it shortly after it has reported the job's result.
        assertThat(Poll.until(Duration.ofSeconds(2), () -> !Files.exists(metadata)))
                .isFalse();
    }

    @Test
    void the_cluster_listens_on_no_port() throws IOException {
        assertThat(listeningSockets()).isSubsetOf(socketsBefore);
    }

    /** Returns the inodes of the TCP sockets on which this process listens. */
    private static List<String> listeningSockets() throws IOException {
        Set<String> own = new HashSet<>();
        for (Path descriptor : Machine.disk().list(Path.of("/proc/self/fd"))) {
            try {
                own.add(Files.readSymbolicLink(descriptor).toString());
            } catch (NoSuchFileException _) {
                // It has been closed since.
            }
        }
        List<String> rows = new ArrayList<>(Files.readAllLines(Path.of("/proc/net/tcp")));
        if (Files.exists(Path.of("/proc/net/tcp6"))) {
            rows.addAll(Files.readAllLines(Path.of("/proc/net/tcp6")));
        }
        return rows.stream()
                .map(row -> row.strip().split(" +", -1))
                .filter(columns -> columns[3].equals("0A") && own.contains("socket:[" + columns[9] + "]"))
                .map(columns -> columns[9])
                .toList();
    }

    /** {@code ArchitectureRules} cannot see the workers. The exceptions are types in the signatures of Flink's client and functions. */
    @Test
    void only_this_package_uses_the_internals_of_the_runtime() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            assertThat(files.filter(file -> Files.isRegularFile(file)
                                    && !file.toString().contains("/patch/"))
                            .flatMap(file -> Bytes.wrap(Machine.disk().read(file))
                                    .toUtf8()
                                    .lines())
                            .filter(line -> line.contains("org.apache.flink.runtime.")))
                    .isNotEmpty()
                    .allMatch(line -> line.matches(
                            ".*runtime.(jobgraph.*|client.*|jobmaster.JobResult|state.Function.*Context);"));
        }
    }
}
