package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.cli.local.ClusterPlan;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.ClusterBuilder;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@Timeout(300)
class EncryptionAtRestTest {
    private static final String MARKER = "q7Zp2Lx9Vt4Kd8Wm";
    private static final String OTHER_KEY = "ab".repeat(32) + "\n";

    private final Disk disk = Machine.disk();

    /** Random, so that no compression hides the marker. */
    private static String marked(int randomBytes) {
        return MARKER + HexFormat.of().formatHex(Machine.randomness().nextBytes(randomBytes));
    }

    private static void fill(ClusterCommands commands, Path scratch) throws IOException {
        commands.done("space create bank --sharded --split-at m --survive none");
        commands.done("space create flags --kind paxos --survive none");
        List.of("default", "bank", "flags")
                .forEach(space -> commands.done("kv put a " + marked(8) + " --space " + space));
        commands.done("files mb s3://docs");
        for (int size : new int[] {100, 100_000}) {
            Path file = Files.write(
                    scratch.resolve("object"),
                    Bytes.utf8(MARKER)
                            .concat(Bytes.wrap(Machine.randomness().nextBytes(size)))
                            .array());
            commands.done("files cp " + file + " s3://docs/" + size);
            Files.delete(file);
        }
        commands.done("backup now");
    }

    private static ClusterBuilder withBackupsIn(Path safe) {
        return TestCluster.ofSize(1)
                .with(Components.ALL)
                .settings("backup: {to: {url: '%s'}, every: 0s}".formatted(safe));
    }

    private boolean hasMarker(Path folder) {
        return disk.walk(folder).stream()
                .anyMatch(file -> Bytes.wrap(disk.read(file)).toUtf8().contains(MARKER));
    }

    /** Restores into an encrypted cluster, which must serve the marker and have it in no file. */
    private void restoreAndCheck(Path safe, Path home, String options) throws IOException {
        ClusterCommands commands = new ClusterCommands(home, Components.ALL);
        commands.done("backup restore " + safe + options + " --config " + settings(home) + " --nodes 1 --base-port "
                + FreePorts.take(ClusterPlan.PORT_SPAN));
        assertThat(hasMarker(home)).isFalse();
        try (TestCluster _ = TestCluster.open(home, Components.ALL)) {
            commands.done("status --wait 120");
            List.of("default", "bank", "flags")
                    .forEach(space -> assertThat(commands.done("kv get a --space " + space))
                            .contains(MARKER));
            commands.done("files cp s3://docs/100000 " + home.resolve("out/object"));
        }
        assertThat(hasMarker(home.resolve("out"))).isTrue();
        assertThat(hasMarker(home.resolve("data"))).isFalse();
    }

    private static Path settings(Path home) throws IOException {
        return Files.writeString(
                home.resolve("settings.yaml"),
                "encryption: {key-command: 'echo %s', keyring: '%s'}"
                        .formatted(OTHER_KEY.strip(), home.resolve("keyring")));
    }

    @Test
    void no_file_has_the_marker_and_the_rotated_master_key_alone_restores_the_backup(
            @TempDir Path safe, @TempDir Path home) throws IOException {
        try (TestCluster cluster = withBackupsIn(safe).encrypted().start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            fill(commands, home);
            commands.done("snapshot save " + cluster.home().resolve("snapshot"));
            Path key = cluster.home().resolve("master.key");
            Path old = Files.copy(key, cluster.home().resolve("old.key"));

            Files.writeString(key, OTHER_KEY + Files.readString(old));
            commands.done("encryption rotate --config " + cluster.configFile(0));
            commands.done("backup now");
            Files.writeString(key, OTHER_KEY);
            cluster.restart(0);

            assertThat(commands.done("kv get a")).contains(MARKER);
            commands.until("doctor", "The data folder of n1 is .*volume");
            assertThat(commands.fails("backup verify " + safe + " --key-file " + old))
                    .contains("Wrong master key");
            cluster.stop();
            assertThat(cluster.filesContaining(MARKER)).isEmpty();
            assertThat(hasMarker(safe)).isFalse();
        }

        restoreAndCheck(safe, home, "");
    }

    @Test
    @Tag("long")
    void a_restore_encrypts_a_cluster_whose_files_had_the_marker(@TempDir Path safe, @TempDir Path home)
            throws IOException {
        try (TestCluster cluster = withBackupsIn(safe).start()) {
            fill(new ClusterCommands(cluster), home);
            cluster.stop();
            assertThat(cluster.filesContaining(MARKER).toString())
                    .contains("n1/raft/", "n1/store/", "/registers/", ".volume");
            assertThat(hasMarker(safe)).isTrue();
        }
        new ClusterCommands(home, Components.ALL).done("encryption init --config " + settings(home));

        restoreAndCheck(safe, home, " --encrypt");
    }

    @Test
    @Tag("long")
    void backups_that_keep_everything_need_only_the_permission_to_create_objects(@TempDir Path home)
            throws IOException {
        try (TestCluster provider = TestCluster.ofSize(1).with(Components.ALL).start()) {
            ClusterCommands remote = new ClusterCommands(provider);
            remote.done("files mb s3://safe");
            remote.enableAccessControl("read safe/ --prefix --on files", "write safe/ --prefix --on files-create");
            Path key = Files.writeString(home.resolve("key"), remote.done("files key --user anna"));
            String url = "http://127.0.0.1:" + provider.port(0, "files") + "/safe/prod";
            try (TestCluster cluster = TestCluster.ofSize(1)
                    .with(Components.ALL)
                    .encrypted()
                    .settings("backup: {to: {url: '%s', credentials: '%s'}, every: 0s, keep: 0}".formatted(url, key))
                    .start()) {
                ClusterCommands commands = new ClusterCommands(cluster);
                fill(commands, home);
                commands.done("backup now");
                commands.done("backup now --full");
                commands.done("backup restore-item bucket docs --as copy");
                assertThat(commands.done("backup list " + url + " --credentials " + key)
                                .lines())
                        .hasSize(3);
            }
        }
    }

    @Test
    void a_wrong_or_missing_key_stops_the_start_and_changes_nothing() throws IOException {
        try (TestCluster cluster = TestCluster.ofSize(1).encrypted().start()) {
            cluster.stop();
            Path key = cluster.home().resolve("master.key");
            Path keyring = cluster.home().resolve("keyring");
            Supplier<List<?>> files = () -> disk.walk(cluster.dataFolder(0)).stream()
                    .filter(file -> !file.toString().endsWith("lock"))
                    .map(disk::find)
                    .toList();
            List<?> before = files.get();

            Files.delete(key);
            assertThatThrownBy(cluster::start).hasMessageContaining("master.key cannot be read");
            Files.writeString(key, OTHER_KEY);
            assertThatThrownBy(cluster::start).hasMessageContaining("Wrong master key");
            Files.delete(keyring);
            assertThatThrownBy(cluster::start).hasMessageContaining("keyring does not exist");
            new ClusterCommands(cluster).done("encryption init --config " + cluster.configFile(0));
            assertThatThrownBy(cluster::start).hasMessageContaining("is encrypted with the data key");
            Files.writeString(
                    cluster.configFile(0),
                    Files.readString(cluster.configFile(0)).replaceFirst("(?s)encryption:.*", ""));
            assertThatThrownBy(cluster::start).hasMessageContaining("has no section encryption");

            assertThat(files.get()).isEqualTo(before);
        }
    }
}
