package meridian.deploy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import meridian.server.encryption.MasterKeys;

/** The section {@code deploy}. */
public record DeployConfig(
        MasterKeys secretsKey, Path directory, long buildBytesMax, Duration buildRetention, Duration runLease) {
    private static final long LEASE_SECONDS_MIN = 3;

    static DeployConfig read(Fields fields) {
        Duration lease = fields.value(
                "run-lease",
                Kinds.PERIOD,
                "15s",
                "A node stops its runs of jobs and release commands when it has not reached a majority for this long. Others wait a little longer before they start the next. An instance with a volume stops after four times as long.");
        fields.check(
                lease.toSeconds() >= LEASE_SECONDS_MIN,
                "run-lease",
                "run-lease must be at least " + LEASE_SECONDS_MIN + "s");
        return new DeployConfig(
                new MasterKeys(
                        fields.optional(
                                        "secrets-key",
                                        Kinds.FILE,
                                        "A file with the key of applications' secrets, as from `openssl rand -hex 32`; the same on all nodes, and after a restore. Further lines are older keys. Default: a key derived from `encryption`, or else from the secret of a local cluster.")
                                .map(fields.folder()::resolve),
                        Optional.empty()),
                fields.folder()
                        .resolve(fields.value(
                                "directory",
                                Kinds.FILE,
                                "/",
                                "The working directory of services and jobs that have neither a build nor an image.")),
                fields.value(
                        "build-max",
                        Kinds.BYTES,
                        "2GiB",
                        "The maximum size of a build, or of the image of a Dockerfile."),
                fields.value(
                        "build-retention",
                        Kinds.PERIOD,
                        "1d",
                        "A build is deleted after this time, unless one of its application's last ten successful releases has it."),
                lease);
    }
}
