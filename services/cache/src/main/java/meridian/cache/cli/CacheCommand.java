package meridian.cache.cli;

import java.util.concurrent.Callable;
import meridian.command.ExitCode;
import meridian.command.Screen;
import picocli.CommandLine.Mixin;

/** Base class of the cache's CLI commands. */
abstract class CacheCommand implements Callable<Integer> {
    @Mixin
    private final CacheOptions options;

    final Screen screen;

    CacheCommand(CacheOptions options, Screen screen) {
        this.options = options;
        this.screen = screen;
    }

    @Override
    public final Integer call() {
        try (RespClient cache = options.connect()) {
            run(cache);
            return ExitCode.OK;
        }
    }

    abstract void run(RespClient cache);
}
