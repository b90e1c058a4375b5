package meridian.cache.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.command.Failure;
import meridian.command.Output;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads or changes some keys. */
abstract class KeyCommand extends CacheCommand {
    @Command(
            description = "Prints the string at a key.",
            footer = {"", "Examples:", "  meridian cache get greeting"})
    static final class Get extends KeyCommand {
        @Parameters(paramLabel = "KEY", description = "The key.")
        private String key = "";

        @Mixin
        private final Output output = new Output(screen);

        @Override
        void run(RespClient cache) {
            Object value = CacheOptions.request(cache, "get", key);
            if (value.equals(RespClient.NOTHING)) {
                throw new Failure("There is no " + key + ".");
            }
            output.print(() -> Map.of("value", CacheOptions.text(value)), () -> screen.print(CacheOptions.text(value)));
        }
    }

    @Command(
            description = "Sets a key to a string.",
            footer = {"", "Examples:", "  meridian cache set greeting hello --seconds 60"})
    static final class Set extends KeyCommand {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
        private String key = "";

        @Parameters(index = "1", paramLabel = "VALUE", description = "Its value.")
        private String value = "";

        @Option(names = "--seconds", paramLabel = "N", description = "Its TTL in seconds (default: none).")
        private @Nullable Long seconds;

        @Override
        void run(RespClient cache) {
            List<String> args = new ArrayList<>(List.of("set", key, value));
            if (seconds != null) {
                args.addAll(List.of("ex", Long.toString(seconds)));
            }
            CacheOptions.request(cache, args.toArray(String[]::new));
            screen.remark("Set " + key + ".");
        }
    }

    @Command(
            description = "Deletes keys of any type.",
            footer = {"", "Examples:", "  meridian cache delete greeting cart:17"})
    static final class Delete extends KeyCommand {
        @Parameters(paramLabel = "KEY", arity = "1..*", description = "The keys.")
        private List<String> keys = List.of();

        @Override
        void run(RespClient cache) {
            List<String> args = new ArrayList<>(List.of("del"));
            args.addAll(keys);
            screen.remark("Removed "
                    + CacheOptions.text(CacheOptions.request(cache, args.toArray(String[]::new)))
                    + " of " + keys.size() + ".");
        }
    }
}
