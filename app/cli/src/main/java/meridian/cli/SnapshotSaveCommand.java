package meridian.cli;

import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import java.nio.file.Path;
import java.util.Iterator;
import meridian.base.Disk;
import meridian.command.ClusterCommand;
import meridian.command.Output;
import meridian.command.ProgressBar;
import meridian.store.rocks.SnapshotArchive;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        description = "Saves a snapshot of a node's state to a file and verifies it.",
        footer = {
            "",
            "Examples:",
            "  meridian snapshot save backup.db",
            "  meridian snapshot save backup.db --output json"
        })
final class SnapshotSaveCommand extends ClusterCommand implements Runnable {
    @Parameters(index = "0", paramLabel = "FILE", description = "The file to write; it is replaced if it exists.")
    private Path file = Path.of("");

    @Mixin
    private final Output output = new Output(screen);

    @Override
    public void run() {
        Path target = file.toAbsolutePath();
        Path draft = target.resolveSibling(target.getFileName() + ".part");
        try {
            remote.with(session -> receive(
                    session.maintenanceWithoutDeadline().snapshot(SnapshotRequest.getDefaultInstance()), draft));
            SnapshotArchive.Summary summary = new SnapshotArchive(disk).check(draft);
            disk.rename(draft, target);
            disk.forceFolder(target.resolveSibling(""));
            new SnapshotSummary(target, summary).show(screen, output);
        } finally {
            disk.delete(draft);
        }
    }

    private Path receive(Iterator<SnapshotResponse> pieces, Path draft) {
        long received = 0;
        try (Disk.Appender appender = disk.create(draft);
                ProgressBar progress = screen.progressBar()) {
            disk.hide(draft); // The snapshot contains everything, including the token signing key.
            while (pieces.hasNext()) {
                SnapshotResponse piece = pieces.next();
                appender.write(piece.getBlob().toByteArray());
                received += piece.getBlob().size();
                progress.show(received, received + piece.getRemainingBytes());
            }
            appender.force();
        }
        return draft;
    }
}
