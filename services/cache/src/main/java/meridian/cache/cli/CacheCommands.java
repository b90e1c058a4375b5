package meridian.cache.cli;

import java.util.List;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;

/** All cache CLI commands, by name. */
public final class CacheCommands {
    private CacheCommands() {}

    public static List<CommandEntry> all(CommandContext context) {
        return List.of(CommandEntry.group(
                "cache",
                "Reads, writes and inspects the cache.",
                () -> List.of(
                        CommandEntry.of("get", () -> new KeyCommand.Get(options(context), context.screen())),
                        CommandEntry.of("set", () -> new KeyCommand.Set(options(context), context.screen())),
                        CommandEntry.of("del", () -> new KeyCommand.Delete(options(context), context.screen())),
                        CommandEntry.of("import", () -> new ImportCommand(options(context), context)),
                        CommandEntry.of("scan", () -> new ScanCommand.Scan(options(context), context.screen())),
                        CommandEntry.of("top", () -> new ScanCommand.Top(options(context), context.screen())),
                        CommandEntry.of("hot", () -> new ScanCommand.Hot(options(context), context.screen())))));
    }

    private static CacheOptions options(CommandContext context) {
        return new CacheOptions(context.remote(), context.passwords());
    }
}
