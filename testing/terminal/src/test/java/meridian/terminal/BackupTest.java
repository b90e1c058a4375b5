package meridian.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import meridian.backup.BackupComponent;
import meridian.base.Machine;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a node's spaces, by the command line. */
@Tag("node")
@Timeout(120)
class BackupTest {
    private final Path safe;

    BackupTest(@TempDir Path safe) {
        this.safe = safe;
    }

    private TestCluster start(String rate) {
        return TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(new BackupComponent())
                .settings("backup: {to: {url: '%s'}, every: 0s, rate: %s}".formatted(safe, rate))
                .start();
    }

    @Test
    void each_kind_of_space_is_restored_under_a_new_name_but_overwrites_nothing() {
        try (TestCluster cluster = start("0")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("space create bank --sharded --split-at m --survive none --read-leases");
            commands.done("space create flags --kind paxos --survive none");
            List<String> spaces = List.of("default", "bank", "flags");
            spaces.forEach(space -> List.of("a", "z")
                    .forEach(key -> commands.done("kv put " + key + " " + space + " --space " + space)));
            commands.done("kv put meridian/kafka/outbox/orders/1/k unsent");
            commands.done("backup now");

            for (String space : spaces) {
                commands.done("kv put a later --space " + space);
                commands.done("backup restore-item space " + space + " --as old-" + space);

                assertThat(commands.pipe("", "kv", "get", "", "--prefix", "--space", "old-" + space)
                                .lines())
                        .containsExactly("a", space, "z", space);
            }
            assertThat(commands.done("space list")).containsPattern("(?m)^old-bank .* on *$");
            assertThat(commands.fails("backup restore-item space bank")).contains("already");
            assertThat(commands.done("backup show " + safe)).containsPattern("space +bank +20\\d\\d-");
            commands.until("doctor", "The last good backup is from");
        }
    }

    @Test
    void the_newest_backup_is_verified_on_a_schedule() {
        try (TestCluster cluster = start("0, verify-every: 1s")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("backup now");
            commands.until("status", "last good one .*; verified 20");

            Machine.disk().replace(Machine.disk().walk(safe.resolve("packs")).getFirst(), new byte[1]);

            commands.until("doctor", "The newest backup is damaged");
        }
    }

    @Test
    @Tag("long")
    void damage_that_verify_has_found_is_reported_until_the_next_backup() {
        try (TestCluster cluster = start("0")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("backup now");
            cluster.stop();
            Machine.disk().replace(Machine.disk().walk(safe.resolve("packs")).getFirst(), new byte[1]);
            assertThat(commands.fails("backup verify " + safe)).contains("damaged");

            cluster.start();
            commands.until("doctor", "The newest backup is damaged");

            commands.done("backup now");
            commands.done("backup verify " + safe);
            commands.until("doctor", "The last good backup is from");
        }
    }

    @Test
    void a_throttled_backup_shows_its_progress_can_be_canceled_and_continues_after_a_restart() throws Exception {
        try (TestCluster cluster = start("1")) {
            ClusterCommands commands = new ClusterCommands(cluster);
            Runnable begin = () -> commands.done("backup now --no-wait");
            begin.run();
            commands.until("backup status", "Running a backup on n1: \\d+ B, space default");
            assertThat(commands.fails("backup now")).contains("already running");
            commands.done("backup cancel");
            commands.until("doctor", "The last backup failed");
            begin.run();

            cluster.stop();
            Files.writeString(
                    cluster.configFile(0),
                    Files.readString(cluster.configFile(0)).replace("rate: 1", "rate: 0"));
            cluster.start();

            commands.until("backup status", "a backup on n1, succeeded");
            assertThat(commands.done("backup list " + safe).lines()).hasSize(1);
        }
    }
}
