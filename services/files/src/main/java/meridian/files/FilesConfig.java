package meridian.files;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.access.AccessKey;
import meridian.component.PortSpec;
import meridian.component.Startup;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** The section {@code files}. */
public record FilesConfig(
        Startup startup,
        PortConfig port,
        String domain,
        Optional<Path> masterKey,
        List<AccessKey> extraKeys,
        int requestsMax,
        long memory,
        long userQuota,
        Duration upkeep,
        Duration grace,
        List<Path> extraFolders) {
    /** S3 clients sign their requests. */
    static final PortSpec PORT = PortSpec.of(9000, false);

    private static final Kind<AccessKey> ACCESS_KEY =
            Kind.of("an access key such as minioadmin:minioadmin", "id:secret", text -> {
                String[] parts = text.split(":", 2);
                if (parts.length < 2 || !parts[0].matches("[\\w.@-]+") || parts[1].isEmpty()) {
                    throw new IllegalArgumentException("expected ID:SECRET");
                }
                return new AccessKey(parts[0], parts[1]);
            });

    static FilesConfig read(Fields fields) {
        return new FilesConfig(
                Startup.read(fields, "With `never` this node has no S3 listener, but still stores replicas."),
                new PortConfig(
                        PORT.read(fields, "Where S3 clients connect. Beyond loopback it requires `files.tls`."),
                        fields.optionalGroup(
                                "tls",
                                tls -> TlsFiles.read(tls, Optional.empty()),
                                "TLS for S3 clients, without client certificates.")),
                fields.value(
                        "domain",
                        Kinds.TEXT,
                        "localhost",
                        "Domain for virtual-hosted-style requests, as in `photos.localhost`."),
                fields.optional(
                                "master-key",
                                Kinds.FILE,
                                "A file with 32 or more random characters, the same on all nodes. With it, secret access keys cannot be derived from a data folder or a backup. Changing it changes all of them.")
                        .map(fields.folder()::resolve),
                fields.values(
                        "extra-keys",
                        ACCESS_KEY,
                        "Access keys that work like `meridian:meridian` while access control is off, for clients whose keys are fixed."),
                fields.value(
                        "requests-max",
                        Kinds.COUNT,
                        "64",
                        "Maximum concurrent requests, one thread each; others wait. Half of them may be unsigned, and a quarter form uploads."),
                fields.value(
                        "memory",
                        Kinds.MEMORY,
                        "10%",
                        "Total memory for XML and JSON request bodies, such as those of batch deletes. Beyond it requests wait, and are then refused with `SlowDown`."),
                fields.value(
                        "user-quota",
                        Kinds.BYTES_OR_NONE,
                        "0",
                        "Maximum total size of the buckets that one user has created. 0 for no limit."),
                fields.value(
                        "upkeep",
                        Kinds.PERIOD,
                        "2m",
                        "The pause between passes of repair, garbage collection, lifecycle rules and counting."),
                fields.value(
                        "garbage-grace",
                        Kinds.PERIOD_OR_NONE,
                        "5m",
                        "How long the data of a deleted object is kept for downloads in progress."),
                fields
                        .values(
                                "extra-folders",
                                Kinds.FILE,
                                "Existing folders that store chunks besides the data folder, each on its own disk. If one fails, its chunks are fetched from other nodes.")
                        .stream()
                        .map(fields.folder()::resolve)
                        .toList());
    }
}
