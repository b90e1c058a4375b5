package meridian.cli;

import java.nio.file.Path;
import meridian.cli.restore.SnapshotFile;
import meridian.command.BaseCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        description = "Converts a snapshot file to an etcd snapshot.",
        footer = {
            "",
            "Keys keep their revisions and versions. etcd cannot check passwords that were set here: set them again there",
            "(etcdctl user passwd). If root's is one of them, access control is off until you turn it on.",
            "",
            "Examples:",
            "  meridian snapshot export backup.db etcd.db && etcdctl snapshot restore etcd.db"
        })
final class SnapshotExportCommand extends BaseCommand implements Runnable {
    @Parameters(index = "0", paramLabel = "FILE", description = "The snapshot file.")
    private Path file = Path.of("");

    @Parameters(index = "1", paramLabel = "TARGET", description = "The file to write; it is replaced if it exists.")
    private Path target = Path.of("");

    @Override
    public void run() {
        Path from = SnapshotFile.existing(file, disk);
        new SnapshotFile(disk, from).exportForEtcd(target.toAbsolutePath());
        screen.print("Wrote " + target.toAbsolutePath() + " for `etcdctl snapshot restore`.");
    }
}
