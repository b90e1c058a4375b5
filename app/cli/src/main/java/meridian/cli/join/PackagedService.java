package meridian.cli.join;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.command.Failure;

/** The systemd service of the Debian package. */
final class PackagedService {
    static final Path DATA = Path.of("/var/lib/meridian");

    private static final String NAME = "meridian";

    private PackagedService() {}

    /** Returns nothing unless it is installed, and systemd runs. */
    static Optional<PackagedService> find(Disk disk) {
        boolean exists = disk.exists(Path.of("/run/systemd/system"))
                && run("systemctl", "cat", NAME).isEmpty();
        return exists ? Optional.of(new PackagedService()) : Optional.empty();
    }

    boolean isActive() {
        return run("systemctl", "is-active", NAME).isEmpty();
    }

    void stop() {
        require("systemctl", "stop", NAME);
    }

    void start() {
        require("systemctl", "enable", "--now", NAME);
    }

    /** Lets the service's user read the configuration, and write the folder of keys. */
    void grant(Path configuration, Path keys) {
        require("chown", "--recursive", NAME + ":", keys.toString());
        require("chown", "root:" + NAME, configuration.toString());
        require("chmod", "640", configuration.toString());
    }

    private static void require(String... command) {
        run(command).ifPresent(output -> {
            throw new Failure(String.join(" ", command) + " has failed: " + output);
        });
    }

    /** Returns the output of a command if it has failed. */
    private static Optional<String> run(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = Bytes.wrap(process.getInputStream().readAllBytes()).toUtf8();
            return process.onExit().join().exitValue() == 0 ? Optional.empty() : Optional.of(output.strip());
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
