package meridian.cache.cli;

import java.util.List;
import meridian.command.CommandEntry;

/** All cache CLI commands, by name. */
public final class CacheCommands {
    private CacheCommands() {}

    public static List<CommandEntry> all() {
        return List.of(CommandEntry.group(
                        "cache",
                        "Reads, writes and inspects the cache.",
                        () -> List.of(
                                CommandEntry.of("get", () -> new KeyCommand.Get()),
                                CommandEntry.of("set", () -> new KeyCommand.Set()),
                                CommandEntry.of("delete", () -> new KeyCommand.Delete())
                                        .alias("del"),
                                CommandEntry.of("import", () -> new ImportCommand()),
                                CommandEntry.of("scan", () -> new ScanCommand.Scan()),
                                CommandEntry.of("top", () -> new ScanCommand.Top()),
                                CommandEntry.of("hot", () -> new ScanCommand.Hot())))
                .suggestedFor("redis", "valkey"));
    }
}
