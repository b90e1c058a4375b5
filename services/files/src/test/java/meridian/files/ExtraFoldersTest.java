package meridian.files;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@Timeout(120)
class ExtraFoldersTest {
    private static boolean hasVolume(Path folder) {
        return Machine.disk().list(folder).stream()
                .anyMatch(file -> file.toString().endsWith(".volume"));
    }

    @Test
    void a_failed_folder_is_reported_and_its_chunks_are_restored_without_a_command(@TempDir Path extra) {
        Disk disk = Machine.disk();
        try (TestCluster cluster = TestCluster.ofSize(3)
                .with(ClusterCommands.REQUIRED)
                .with(new FilesComponent())
                .settings("files: {upkeep: 300ms, extra-folders: [" + extra + "]}")
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            disk.replace(cluster.home().resolve("up"), FilesFixture.bytes(100_000, 1));
            commands.done("files mb s3://box");
            commands.done("files cp " + cluster.home().resolve("up") + " s3://box/k");
            commands.done("files repair");
            Path first = cluster.dataFolder(0).resolve("files");
            Path second = extra.resolve("n1");
            // Both folders are on one disk, so either may have got the volume.
            cluster.stop(0);
            disk.list(first).stream()
                    .filter(file -> file.toString().endsWith(".volume"))
                    .forEach(file -> disk.rename(file, second.resolve(file.getFileName())));
            cluster.start();
            commands.done("status --wait 60");
            assertThat(hasVolume(first)).isFalse();

            cluster.stop(0);
            disk.delete(second);
            disk.replace(second, new byte[0]);
            cluster.start();
            commands.until("status", "has failed");
            await(true, () -> hasVolume(first));

            disk.delete(second);
            commands.done("status --wait 60");
        }
    }
}
