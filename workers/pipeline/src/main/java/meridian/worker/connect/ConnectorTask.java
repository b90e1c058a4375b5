package meridian.worker.connect;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serial;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;
import meridian.server.Json;
import meridian.worker.common.NodeClient;
import meridian.worker.storage.Storage;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.common.accumulators.ListAccumulator;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.source.legacy.RichParallelSourceFunction;
import org.apache.flink.streaming.api.functions.source.legacy.SourceFunction;

/**
 * Runs a share of the {@link Connectors} on a task manager, so that no record of a job on an external cluster passes through its worker.
 * It emits nothing and has no state in Flink: records and positions are in the staging topics.
 */
@SuppressWarnings("deprecation") // The readers of the newer kind of source have no accumulators.
public final class ConnectorTask extends RichParallelSourceFunction<Boolean> {
    private static final String NAME = "connectors";

    /** A job has one of these. */
    public enum Phase {
        /** It ends when the sources for which the pipeline's job waits are ready. */
        BEFORE,
        /** It is a part of the pipeline's streaming job. */
        DURING,
        /** It ends when the results of a batch or a drained job are delivered. */
        AFTER;

        public boolean isNeededBy(Pipeline pipeline) {
            return switch (this) {
                case BEFORE ->
                    pipeline.sources().values().stream().anyMatch(source -> Connectors.isAwaited(pipeline, source));
                case DURING -> !pipeline.isBatch();
                case AFTER ->
                    pipeline.sinks().values().stream().anyMatch(sink -> sink.output() instanceof Output.Staged);
            };
        }
    }

    private final byte[] launchJson;
    private final Phase phase;
    private transient CompletableFuture<Object> ended = new CompletableFuture<>();

    private ConnectorTask(WorkerApi.Launch launch, Phase phase) {
        this.launchJson = Json.encode(launch);
        this.phase = phase;
    }

    public static void addTo(StreamExecutionEnvironment job, WorkerApi.Launch launch, Phase phase) {
        job.addOperator(job.addSource(new ConnectorTask(launch, phase), NAME, Types.BOOLEAN)
                .uid(NAME)
                .setParallelism(launch.attempt().parallelism())
                .getTransformation());
    }

    /** Returns what the parallel tasks have last reported. */
    public static List<Progress> reports(Map<String, Object> accumulators) {
        return ((List<?>) accumulators.getOrDefault(NAME, List.of()))
                .stream()
                        .map(json -> Json.decode((byte[]) json, Progress.class))
                        .toList();
    }

    @Serial
    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
        in.defaultReadObject();
        ended = new CompletableFuture<>();
    }

    @Override
    public void run(SourceFunction.SourceContext<Boolean> context) throws Exception {
        WorkerApi.Launch launch = Json.MAPPER.readValue(launchJson, WorkerApi.Launch.class);
        new Storage(launch.attempt().pipelineId(), launch.environment()).register();
        TaskInfo task = getRuntimeContext().getTaskInfo();
        Connectors.Share share = new Connectors.Share(task.getIndexOfThisSubtask(), task.getNumberOfParallelSubtasks());
        try (Connectors connectors = new Connectors(
                PipelineFile.parse(launch.definition().text()).pipeline(),
                launch,
                NodeClient.ofTask(launch.environment()),
                publishedReport(),
                ended::completeExceptionally)) {
            CompletableFuture<?> done = switch (phase) {
                case BEFORE -> connectors.startSources(share, false);
                case DURING -> {
                    connectors.startSources(share, true);
                    connectors.startSinks(share);
                    yield ended;
                }
                case AFTER -> connectors.finishDeliveries(share);
            };
            CompletableFuture.anyOf(done, ended).join();
        }
    }

    /** Flink serializes an accumulator for each heartbeat. */
    private Report publishedReport() {
        Report report = new Report();
        getRuntimeContext().addAccumulator(NAME, new ListAccumulator<byte[]>() {
            @Serial
            private Object writeReplace() {
                ListAccumulator<byte[]> now = new ListAccumulator<>();
                now.add(Json.encode(report.progress(true)));
                return now;
            }
        });
        return report;
    }

    @Override
    public void cancel() {
        ended.complete(true);
    }
}
