package meridian.telemetry.api;

import java.nio.file.Path;
import meridian.base.Disk;

/**
 * How far a conversion has come. It is kept in a file, so that the node can tell which payload has ended the worker.
 * The worker appends one byte before each payload and one after it, and the node reads only the file's size.
 *
 * @param finished the number of payloads that the worker has turned into rows
 * @param isInPayload whether it has begun the next one
 */
public record ConvertProgress(int finished, boolean isInPayload) {

    public static Path file(TelemetryWorkerApi.Convert request) {
        return Path.of(request.folder(), "progress");
    }

    /** Runs the work for one payload, and records its start and its end in the open {@link #file}. */
    public static void track(Disk.Appender file, Runnable work) {
        file.write(new byte[1]);
        work.run();
        file.write(new byte[1]);
    }

    public static ConvertProgress read(Disk disk, TelemetryWorkerApi.Convert request) {
        long marks = disk.exists(file(request)) ? disk.size(file(request)) : 0;
        return new ConvertProgress((int) (marks / 2), marks % 2 == 1);
    }

    public boolean hasBegun() {
        return finished > 0 || isInPayload;
    }
}
