package meridian.worker.storage;

import java.io.Serial;
import java.io.Serializable;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import meridian.pipeline.WorkerApi;
import meridian.worker.patch.JobResources;
import org.apache.flink.core.fs.Path;

/**
 * A pipeline's access to buckets. Flink has one set of credentials for all {@code s3://} paths of a process, so a pipeline has a file
 * system of its own, with paths such as {@code meridian://PIPELINE-ID/BUCKET/KEY}.
 *
 * <p>Deserializing this record registers that file system. So each part of a job that uses such paths has it as a field.
 */
public record Storage(String pipelineId, WorkerApi.Environment environment) implements Serializable {
    private static final String SCHEME = "meridian";
    private static final Map<Storage, BucketFileSystem> OPEN = new ConcurrentHashMap<>();

    /** Makes the paths of this pipeline usable in this process. */
    public Storage register() {
        JobResources.register(OPEN.computeIfAbsent(
                this,
                _ -> new BucketFileSystem(URI.create(SCHEME + "://" + pipelineId), new ObjectClient(environment))));
        return this;
    }

    @Serial
    private Object readResolve() {
        return register();
    }

    /** Returns the path of an {@code s3://} URL in this file system. */
    public Path pathOf(String url) {
        return new Path(SCHEME, pipelineId, url.substring("s3:/".length()));
    }

    /** Returns the path of an {@code s3://} URL. */
    public static Path path(WorkerApi.Attempt attempt, String url) {
        return new Path(SCHEME, attempt.pipelineId(), url.substring("s3:/".length()));
    }

    /** Returns the folder that has the attempt's checkpoints. */
    public static Path ofAttempt(WorkerApi.Attempt attempt) {
        return path(attempt, attempt.folder() + "/" + attempt.number());
    }

    /** Returns the {@code s3://} URL of a path. */
    public static String url(Path path) {
        return "s3:/" + path.getPath();
    }
}
