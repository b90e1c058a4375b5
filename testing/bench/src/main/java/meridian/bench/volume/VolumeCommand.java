package meridian.bench.volume;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench volume}. */
@Command(
        name = "volume",
        description =
                "Loads, backs up, restores, repairs and deletes large data on three nodes with a heap of 1 GiB, and compares costs at a tenth of the data and at all of it.")
public final class VolumeCommand implements Callable<Integer> {
    @Option(
            names = "--keys",
            defaultValue = "20000000",
            description = "keys of 250 bytes, rounded up to batches of 500 (default: ${DEFAULT-VALUE})")
    private long keys;

    @Option(
            names = "--objects",
            defaultValue = "2000000",
            description = "objects of 250 bytes, every twentieth of 17 KiB (default: ${DEFAULT-VALUE})")
    private long objects;

    @Option(
            names = "--idle-seconds",
            defaultValue = "60",
            description = "how long idle CPU is measured, after as long a pause (default: ${DEFAULT-VALUE})")
    private int idleSeconds;

    @Option(
            names = "--work",
            description = "where the nodes' data and the backups are kept (default: ${DEFAULT-VALUE})")
    private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--keep", description = "do not delete the data and the backups at the end")
    private boolean keep;

    @Option(
            names = "--results",
            description = "the folder for the table, the plot and the logs (default: ${DEFAULT-VALUE})")
    private Path results = Path.of("target/bench/volume");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (Cleanup cleanup = Cleanup.atExit()) {
            Path work = Folders.createTemporary(parent.toAbsolutePath());
            if (!keep) {
                cleanup.later(() -> Folders.delete(work));
            }
            out.println("The data is in " + work + ", and the results go to " + Folders.create(results) + ".");
            new VolumeRun(out, Math.ceilDiv(keys, KeySet.BATCH), objects, Duration.ofSeconds(idleSeconds), results)
                    .run(work, cleanup);
        }
        return 0;
    }
}
