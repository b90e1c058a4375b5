package meridian.worker.storage;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;
import meridian.pipeline.WorkerApi;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;

/**
 * The time up to which the job can rely on a source. For each partition one of two things is known: the job has read all records from before
 * that time, or it has read a record so recently that the partition is not idle until then.
 *
 * <p>It is written to an object, where all tasks of the job can read it.
 */
public record Horizon(long unixMillis, int partitions) {
    public static final Horizon UNKNOWN = new Horizon(0, Integer.MAX_VALUE);

    public static String object(WorkerApi.Attempt attempt, String source) {
        return Storage.ofAttempt(attempt) + "/horizon/" + source;
    }

    public void write(String object) throws IOException {
        Path path = new Path(object);
        try (var out = new DataOutputStream(path.getFileSystem().create(path, FileSystem.WriteMode.OVERWRITE))) {
            out.writeLong(unixMillis);
            out.writeInt(partitions);
        }
    }

    /** Returns empty if the object cannot be read, as while it does not exist yet. */
    public static Optional<Horizon> read(String object) {
        Path path = new Path(object);
        try (var in = new DataInputStream(path.getFileSystem().open(path))) {
            return Optional.of(new Horizon(in.readLong(), in.readInt()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
