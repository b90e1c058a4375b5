package meridian.worker.engine;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import meridian.worker.common.PipelineException;
import org.apache.flink.api.common.JobID;
import org.apache.flink.client.program.ClusterClient;
import org.apache.flink.core.execution.CheckpointType;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.client.JobExecutionException;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobmaster.JobResult;

/** A submitted job. */
public record RunningJob(ClusterClient<?> cluster, JobID id, CompletableFuture<JobResult> result) {
    public static RunningJob submit(ClusterClient<?> cluster, JobGraph job) {
        JobID id = cluster.submitJob(job).join();
        return new RunningJob(cluster, id, cluster.requestJobResult(id));
    }

    /** Fails until all tasks are running. */
    public CompletableFuture<Long> checkpoint() {
        return cluster.triggerCheckpoint(id, CheckpointType.CONFIGURED);
    }

    /** Emits the open windows, commits everything, and finishes the job. */
    public void drain(String folder) {
        cluster.stopWithSavepoint(id, true, folder, SavepointFormatType.NATIVE).join();
    }

    public CompletableFuture<?> cancel() {
        return cluster.cancel(id).thenCompose(_ -> result).exceptionally(_ -> null);
    }

    /** Waits for its end, and returns its accumulators. Throws unless it has succeeded. */
    public Map<String, Object> awaitSuccess() {
        try {
            return result.join()
                    .toJobExecutionResult(getClass().getClassLoader())
                    .getAllAccumulatorResults();
        } catch (JobExecutionException | IOException | ClassNotFoundException e) {
            for (Throwable cause : PipelineException.causes(e)) {
                if (cause.toString().contains("OffsetOutOfRangeException")) {
                    throw PipelineException.positionLost("Unread messages have expired or were deleted in "
                            + PipelineException.describe(e).replaceFirst(".* for (partition)", "$1"));
                }
            }
            throw new PipelineException("The job failed", e);
        }
    }
}
