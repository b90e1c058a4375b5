package meridian.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import meridian.base.Bytes;
import picocli.CommandLine.Mixin;

/** A command that works on one connection to the cluster. */
public abstract class RemoteCommand implements Callable<Integer> {
    protected final CommandContext context;
    protected final Screen screen;

    @Mixin
    protected final Remote remote;

    protected RemoteCommand(CommandContext context) {
        this.context = context;
        this.screen = context.screen();
        this.remote = context.remote();
    }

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
            return Bytes.wrap(
                            file.toString().equals("-")
                                    ? context.input().readAllBytes()
                                    : context.disk().read(file))
                    .toUtf8();
        } catch (IOException | UncheckedIOException e) {
            throw new Failure("Failed to read " + file + ".", e);
        }
    }
}
