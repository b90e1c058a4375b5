package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.command.ExitCode;
import meridian.terminal.ClusterCommands;
import meridian.terminal.Terminal;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Snapshots of a node that runs. */
@Tag("node")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class SnapshotCommandTest {
    private final Disk disk = Machine.disk();

    @AutoClose
    private final TestCluster cluster =
            TestCluster.ofSize(1).with(ClusterCommands.REQUIRED).start();

    private final Path home = cluster.home();
    private final Terminal terminal = new Terminal(cluster.components());

    @Test
    void a_snapshot_file_is_owner_only() throws IOException {
        Path file = home.resolve("backup.db");

        assertThat(execute("snapshot", "save", file.toString()))
                .as(terminal.err())
                .isEqualTo(ExitCode.OK);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void restore_uses_the_data_folder_of_the_configuration_file() {
        Path snapshot = home.resolve("backup.db");
        Path file = home.resolve("etc/n2.yaml");
        disk.replace(file, "node: {id: n2, data: ../lib}".getBytes(StandardCharsets.UTF_8));
        assertThat(execute("snapshot", "save", snapshot.toString())).isEqualTo(ExitCode.OK);

        assertThat(execute("snapshot", "restore", snapshot.toString(), "--config=" + file))
                .as(terminal.err())
                .isEqualTo(ExitCode.OK);

        assertThat(terminal.out()).contains("./meridian up --config " + file);
        assertThat(disk.exists(home.resolve("lib/identity.json"))).isTrue();
        assertThat(execute("snapshot", "restore", snapshot.toString(), "--config=" + file))
                .isEqualTo(ExitCode.FAILED);
        assertThat(disk.exists(file)).isTrue();
    }

    private int execute(String... words) {
        return terminal.execute(home, words);
    }
}
