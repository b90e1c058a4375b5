package meridian.cache.cli;

import java.util.concurrent.Callable;
import meridian.command.BaseCommand;
import meridian.command.ExitCode;
import picocli.CommandLine.Mixin;

/** Base class of the cache's CLI commands. */
abstract class CacheCommand extends BaseCommand implements Callable<Integer> {
    @Mixin
    private final CacheOptions options = new CacheOptions(context.remote());

    @Override
    public final Integer call() {
        try (RespClient cache = options.connect()) {
            run(cache);
            return ExitCode.OK;
        }
    }

    abstract void run(RespClient cache);
}
