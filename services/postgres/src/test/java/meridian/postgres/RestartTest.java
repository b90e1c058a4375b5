package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import meridian.postgres.server.Shell;
import meridian.server.ChildCommand;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * A database starts from the files that its platform has left. The sandbox is off, so that PostgreSQL sees the other processes of its
 * user, as it does on kernels before 6.12.
 */
@Tag("process")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RestartTest {
    @AutoClose
    private final Databases shop = new Databases(TestCluster.ofSize(1).settings("node: {sandbox: 'off'}"), "");

    private final Path folder =
            ReplicaFiles.of(shop, 0, shop.health(0).database().id()).folder();

    @BeforeEach
    void stop() {
        shop.cluster.stop();
    }

    private void startAndWrite() {
        shop.cluster.start();
        shop.ready();
        assertThat(shop.query(0, "INSERT INTO t VALUES (1) RETURNING n")).isEqualTo("1");
    }

    /** Kubernetes does this to the volumes of a pod that has an {@code fsGroup}. */
    @Test
    void it_restores_permissions_that_were_given_to_the_group() throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("chmod", "-R", "g+rwX", folder.toString())
                        .start()
                        .waitFor())
                .isZero();

        startAndWrite();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("passfile"))))
                .as("libpq ignores a password file that the group can read")
                .isEqualTo("rw-------");
    }

    /** After a power cut, the old server's process id often belongs to one of the node's threads. */
    @Test
    void it_ignores_lock_files_that_name_another_process() throws IOException {
        Optional<String> user = Optional.of("postgres").filter(_ -> Shell.IS_ROOT);
        Process other = new ProcessBuilder(ChildCommand.signalled("KILL", user, List.of("sleep", "180"))).start();
        try {
            Files.writeString(folder.resolve("data/postmaster.pid"), other.pid() + "\n");
            Files.writeString(folder.resolve(".s.PGSQL.5432.lock"), other.pid() + "\n");

            startAndWrite();
        } finally {
            other.destroyForcibly();
        }
    }
}
