package meridian.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.cli.restore.SnapshotFile;
import meridian.command.BaseCommand;
import meridian.command.RestoreTarget;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        description = "Restores the data folders of a new cluster from a snapshot file.",
        footer = {
            "",
            "The folder must not hold a cluster yet. Start the new cluster with `meridian up` afterwards. For nodes on",
            "several machines restore the same file on each, with the node's own configuration, before any is started.",
            "Also accepts an etcd snapshot: keys keep their revisions and versions, users their passwords.",
            "",
            "Examples:",
            "  meridian snapshot restore backup.db --data /tmp/restored --base-port 5000",
            "  meridian snapshot restore backup.db --nodes 1",
            "  meridian snapshot restore backup.db --config /etc/meridian/n1.yaml"
        })
final class SnapshotRestoreCommand extends BaseCommand implements Runnable {
    @Parameters(index = "0", paramLabel = "FILE", description = "The snapshot file.")
    private Path file = Path.of("");

    @Mixin
    private final RestoreTarget target = context.restoreTarget();

    @Override
    public void run() {
        Path archive = SnapshotFile.existing(file, disk);
        target.restore(archive, List.of(), Map.of());
    }
}
