package meridian.worker.common;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Serializable;
import meridian.pipeline.WorkerApi;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;

/** An object that exists while a source is known to be caught up. The worker writes it, and the job reads it, also on an external cluster. */
public record CaughtUpFlag(String object) implements Serializable {
    public static CaughtUpFlag of(WorkerApi.Attempt attempt, String source) {
        return new CaughtUpFlag(attempt.folder() + "/" + attempt.number() + "/caught-up/" + source);
    }

    public void set(boolean caughtUp) throws IOException {
        Path path = new Path(object);
        if (caughtUp) {
            try (OutputStream out = path.getFileSystem().create(path, FileSystem.WriteMode.OVERWRITE)) {
                // Flink takes an empty object for a missing folder.
                out.write(1);
            }
        } else {
            path.getFileSystem().delete(path, false);
        }
    }

    /** False if it cannot be read. */
    public boolean isSet() {
        Path path = new Path(object);
        try {
            return path.getFileSystem().exists(path);
        } catch (IOException _) {
            return false;
        }
    }
}
