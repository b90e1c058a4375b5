package meridian.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import meridian.base.Bytes;

/** A command that works on one connection to the cluster. */
public abstract class RemoteCommand extends ClusterCommand implements Callable<Integer> {
    protected abstract void run(ClusterConnection cluster);

    @Override
    public Integer call() {
        return remote.with(cluster -> {
            run(cluster);
            return ExitCode.OK;
        });
    }

    /** @param file {@code -} for standard input */
    protected String read(Path file) {
        try {
            return Bytes.wrap(file.toString().equals("-") ? context.input().readAllBytes() : disk.read(file))
                    .toUtf8();
        } catch (IOException | UncheckedIOException e) {
            boolean isMissing = e.getCause() instanceof NoSuchFileException;
            throw new Failure(isMissing ? "There is no file " + file + "." : "Failed to read " + file + ".", e);
        }
    }
}
