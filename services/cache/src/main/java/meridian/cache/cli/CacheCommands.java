package meridian.cache.cli;

import java.util.List;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;

/** All commands about the cache, by their names. */
public final class CacheCommands {
    private CacheCommands() {}

    public static List<CommandEntry> all(CommandContext context) {
        return List.of(CommandEntry.group(
                "cache",
                "Reads and writes the cache, and tells what is in it.",
                () -> List.of(
                        CommandEntry.of("get", () -> new KeyCommand.Get(options(context), context.screen())),
                        CommandEntry.of("set", () -> new KeyCommand.Set(options(context), context.screen())),
                        CommandEntry.of("del", () -> new KeyCommand.Delete(options(context), context.screen())),
                        CommandEntry.of("scan", () -> new ScanCommand.Scan(options(context), context.screen())),
                        CommandEntry.of("top", () -> new ScanCommand.Top(options(context), context.screen())),
                        CommandEntry.of("hot", () -> new ScanCommand.Hot(options(context), context.screen())))));
    }

    private static CacheOptions options(CommandContext context) {
        return new CacheOptions(context.remote(), context.passwords());
    }
}
