package meridian.cache.cli;

import java.util.List;
import java.util.Objects;
import meridian.api.ResourceCommands;
import meridian.base.Formats;
import meridian.cache.PrivateCacheKind;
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
                                CommandEntry.of("hot", () -> new ScanCommand.Hot()),
                                CommandEntry.group(
                                        "private",
                                        "Manages the private caches of applications.",
                                        CacheCommands::ofPrivateCaches)))
                .suggestedFor("redis", "valkey"));
    }

    private static List<CommandEntry> ofPrivateCaches() {
        return new ResourceCommands<>(PrivateCacheKind.KIND, "cache private", "shop")
                .table("APPLICATION KEYS USED LIMIT", item -> {
                    PrivateCacheKind.Status status = Objects.requireNonNull(item.status());
                    return List.of(
                            item.name(),
                            status.keys(),
                            Formats.bytes(status.bytes()),
                            Formats.bytes(status.limitBytes()));
                })
                .examples("create", "--memory 64MiB")
                .examples("set", "--eviction noeviction")
                .with();
    }
}
