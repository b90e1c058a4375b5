package meridian.worker.engine;

import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Machine;
import meridian.pipeline.WorkerApi;
import meridian.server.Json;
import meridian.worker.common.NodeClient;
import meridian.worker.common.PipelineException;
import meridian.worker.patch.FlinkPatches;
import meridian.worker.storage.Folders;
import meridian.worker.storage.Storage;
import org.apache.flink.FlinkVersion;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.client.deployment.StandaloneClusterId;
import org.apache.flink.client.program.ClusterClient;
import org.apache.flink.client.program.rest.RestClusterClient;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.client.JobStatusMessage;

/**
 * A pipeline's jobs on an external session cluster. They complete checkpoints without the node, so they are fenced in
 * another way. A job gets no checkpoint before it is marked as submitted, which fails for a replaced attempt. The next attempt
 * cancels the marked job, and then looks for its newest checkpoint in the bucket.
 */
public record ExternalFlink(NodeClient node, WorkerApi.Attempt attempt) {
    private static final String SUBMITTED = "submitted";
    private static final Pattern METADATA = Pattern.compile(".*/chk-(\\d+)/_metadata");
    private static final long TIMEOUT_SECONDS = 60;

    private record Submission(String job, long attempt, long millis, Map<String, String> cluster) {}

    /** What the previous job has left. */
    public record Predecessor(boolean finished, Optional<String> checkpoint) {}

    /** It also cancels the jobs of earlier attempts. */
    public ClusterClient<?> connect(Map<String, String> cluster) throws Exception {
        Configuration settings = Configuration.fromMap(
                Map.of("rest.retry.max-attempts", "3", "rest.retry.delay", "1 s", "rest.idleness-timeout", "60 s"));
        cluster.forEach(settings::setString);
        ClusterClient<?> client = new RestClusterClient<>(settings, StandaloneClusterId.getInstance());
        try {
            Pattern own = Pattern.compile(".* \\(" + attempt.pipelineId() + ", attempt (\\d+)\\)");
            for (JobStatusMessage job : client.listJobs().get()) {
                Matcher name = own.matcher(job.getJobName());
                if (name.matches()
                        && Long.parseLong(name.group(1)) < attempt.number()
                        && !job.getJobState().isGloballyTerminalState()) {
                    client.cancel(job.getJobId());
                    client.requestJobResult(job.getJobId()).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                }
            }
            return client;
        } catch (ExecutionException | TimeoutException e) {
            client.close();
            throw new PipelineException("Failed to reach the Flink cluster", e);
        }
    }

    /** A job graph contains serialized objects of Flink, which only the same minor version can read. */
    public static ClusterClient<?> requireSameVersion(ClusterClient<?> cluster) {
        String version = FlinkPatches.versionOf((RestClusterClient<?>) cluster);
        if (!version.startsWith(FlinkVersion.current() + ".")) {
            throw new PipelineException("The cluster runs Flink " + version + ", but `flow run --cluster` needs "
                    + FlinkVersion.current() + ".x");
        }
        return cluster;
    }

    public String jobName(String pipeline) {
        return pipeline + " (" + attempt.pipelineId() + ", attempt " + attempt.number() + ")";
    }

    public void markSubmitted(JobID job, long startMillis, Map<String, String> cluster) throws IOException {
        node.mark(
                SUBMITTED,
                Json.MAPPER.writeValueAsString(
                        new Submission(job.toHexString(), attempt.number(), startMillis, cluster)));
    }

    /** Ends the marked job, and saves its newest checkpoint. */
    public Predecessor takeOver(Map<String, String> marks) throws Exception {
        String mark = marks.get(SUBMITTED);
        if (mark == null) {
            return new Predecessor(false, Optional.empty());
        }
        Submission previous = Json.MAPPER.readValue(mark, Submission.class);
        try (ClusterClient<?> client = connect(previous.cluster)) {
            if (client.listJobs().get().stream()
                    .anyMatch(job -> job.getJobId().toHexString().equals(previous.job)
                            && job.getJobState() == JobStatus.FINISHED)) {
                return new Predecessor(true, Optional.empty());
            }
        }
        Optional<String> newest =
                Folders.objects(Storage.path(attempt, attempt.folder() + "/" + previous.attempt), _ -> true).stream()
                        .map(object -> METADATA.matcher(object.getPath().toString()))
                        .filter(Matcher::matches)
                        .map(name -> Long.valueOf(name.group(1)))
                        .max(Comparator.naturalOrder())
                        .map(number -> pointer(previous.attempt, number));
        newest.ifPresent(pointer -> node.call(
                WorkerApi.SAVE_CHECKPOINT,
                new WorkerApi.Checkpoint(
                        pointer, previous.attempt, Machine.clock().unixMillis(), previous.millis)));
        node.mark(SUBMITTED, null);
        return new Predecessor(false, newest);
    }

    public String pointer(long ofAttempt, long checkpoint) {
        return attempt.folder() + "/" + ofAttempt + "/chk-" + checkpoint;
    }
}
