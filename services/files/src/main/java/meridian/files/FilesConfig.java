package meridian.files;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import meridian.component.PortSpec;
import meridian.component.Startup;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code files}. */
public record FilesConfig(
        Startup startup,
        PortConfig port,
        String domain,
        Optional<Path> masterKey,
        int requestsMax,
        long memory,
        long userQuota,
        Duration upkeep,
        Duration grace) {
    /** S3 clients sign their requests. */
    static final PortSpec PORT = PortSpec.of(9000, false);

    public FilesConfig {
        port.requireClosed("files.listen", "files.tls");
    }

    static FilesConfig read(Fields fields) {
        return new FilesConfig(
                Startup.read(fields, "With `never` this node has no port for S3, but keeps its share of the replicas."),
                new PortConfig(
                        PORT.read(fields, "Where S3 clients connect. Beyond loopback it requires `files.tls`."),
                        fields.optionalGroup(
                                "tls",
                                tls -> TlsFiles.read(tls, Optional.empty()),
                                "TLS for S3 clients, who show no certificate.")),
                fields.value(
                        "domain", Kinds.TEXT, "localhost", "A host below it names a bucket, as in `photos.localhost`."),
                fields.optional(
                                "master-key",
                                Kinds.FILE,
                                "A file with 32 or more random characters, the same on all nodes. With it the secrets of access keys cannot be had from a data folder or a backup. Changing it changes them all.")
                        .map(fields.folder()::resolve),
                fields.value(
                        "requests-max",
                        Kinds.COUNT,
                        "64",
                        "Requests that are served at a time, each by a thread; others wait. Half of them may be unsigned, and a quarter form uploads."),
                fields.value(
                        "memory",
                        Kinds.MEMORY,
                        "10%",
                        "What the XML and JSON bodies of requests may take together, such as those of batch deletes. Beyond it requests wait, and are then refused with `SlowDown`."),
                fields.value(
                        "user-quota",
                        Kinds.BYTES_OR_NONE,
                        "0",
                        "What all buckets together may hold that one user has made. 0 for no limit."),
                fields.value(
                        "upkeep",
                        Kinds.PERIOD,
                        "2m",
                        "The pause between passes of repair, garbage collection, lifecycle rules and counting; at least nine times as long as a pass."),
                fields.value(
                        "garbage-grace",
                        Kinds.PERIOD_OR_NONE,
                        "30m",
                        "So long the bytes of a deleted object stay, for downloads that are under way."));
    }
}
