package meridian.cli;

import java.nio.file.Path;
import meridian.cli.restore.SnapshotContent;
import meridian.cli.restore.SnapshotFile;
import meridian.command.BaseCommand;
import meridian.command.Output;
import meridian.server.Json;
import meridian.store.rocks.SnapshotArchive;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        description = "Verifies a snapshot file and prints a summary.",
        footer = {"", "Examples:", "  meridian snapshot show backup.db"})
final class SnapshotStatusCommand extends BaseCommand implements Runnable {
    @Parameters(index = "0", paramLabel = "FILE", description = "The file.")
    private Path file = Path.of("");

    @Mixin
    private final Output output = new Output(screen);

    @Override
    public void run() {
        Path archive = SnapshotFile.existing(file, disk);
        SnapshotFile snapshot = new SnapshotFile(disk, archive);
        if (snapshot.isFromEtcd()) {
            show(archive, snapshot.etcdContent());
            return;
        }
        new SnapshotSummary(archive, new SnapshotArchive(disk).check(archive)).show(screen, output);
    }

    private void show(Path archive, SnapshotContent content) {
        output.print(
                () -> Json.object()
                        .put("file", archive.toString())
                        .put("revision", content.revision())
                        .put("changes", content.changes())
                        .put("leases", content.leases())
                        .put("users", content.users()),
                () -> screen.print("%s: etcd's, up to revision %d, with %d changes of keys, %d leases and %d users"
                        .formatted(archive, content.revision(), content.changes(), content.leases(), content.users())));
    }
}
