package meridian.edge.telemetry;

import java.nio.file.Path;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * Access log settings.
 *
 * @param fileMax bytes at which the file is rotated
 * @param filesKept rotated files to keep
 * @param waitingMax queued entries; further ones are dropped and counted
 */
public record AccessLogConfig(Path file, Format format, long fileMax, int filesKept, int waitingMax) {
    /** The line format. */
    public enum Format {
        JSON,
        COMBINED
    }

    public static AccessLogConfig read(Fields fields) {
        return new AccessLogConfig(
                fields.folder().resolve(fields.required("file", Kinds.FILE, "The log file.")),
                fields.value(
                        "format",
                        Kind.oneOf(Format.class),
                        "json",
                        "A line of JSON, or the combined format of web servers with service, endpoint and milliseconds."),
                fields.value("file-max", Kinds.BYTES, "64MiB", "The size at which the file is rotated."),
                fields.value("files-kept", Kinds.COUNT, "8", "Rotated files to keep."),
                fields.value(
                        "waiting-max",
                        Kinds.COUNT,
                        "10000",
                        "Maximum queued entries; further ones are dropped, and their number is logged."));
    }
}
