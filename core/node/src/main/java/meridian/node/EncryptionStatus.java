package meridian.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.Encryption;
import meridian.component.ComponentStatus;
import meridian.component.RunningComponent;

/** Reports whether the data folder is on an encrypted volume, which the files of child processes need. */
final class EncryptionStatus implements RunningComponent {
    /** Prints the type of the folder's block device, and of those below it. */
    private static final String DEVICE_TYPES =
            "lsblk --inverse --noheadings --output TYPE \"$(findmnt -fnvo SOURCE -T \"$0\")\"";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ComponentStatus status;

    private record Details(String note) {}

    EncryptionStatus(NodeConfig.Self node, Encryption encryption) throws InterruptedException {
        status = new ComponentStatus(ComponentStatus.State.READY, "data key " + encryption.keyId())
                .withDetails(new Details("The data folder of " + node.id() + describe(deviceTypes(node.data()))));
    }

    static String describe(String deviceTypes) {
        if (deviceTypes.lines().map(String::strip).anyMatch("crypt"::equals)) {
            return " is on an encrypted volume.";
        }
        return (deviceTypes.isBlank() ? " is on a volume of an unknown type" : " is not on a dm-crypt volume")
                + ": topics, databases and znodes are encrypted only if the storage does it.";
    }

    private static String deviceTypes(Path folder) throws InterruptedException {
        try {
            Process process = new ProcessBuilder("/bin/sh", "-c", DEVICE_TYPES, folder.toString())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                return process.waitFor(TIMEOUT)
                        ? Bytes.wrap(process.getInputStream().readAllBytes()).toUtf8()
                        : "";
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException _) {
            return "";
        }
    }

    @Override
    public Optional<ComponentStatus> status() {
        return Optional.of(status);
    }

    @Override
    public void close() {}
}
