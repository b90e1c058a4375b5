package meridian.edge.command;

import java.util.List;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;

/** All gateway commands, by name. */
public final class EdgeCommands {
    private EdgeCommands() {}

    public static List<CommandEntry> all(CommandContext context) {
        return List.of(CommandEntry.group(
                "edge", "Runs and watches gateways, and purges their caches.", () -> below(context)));
    }

    private static List<CommandEntry> below(CommandContext context) {
        return List.of(
                CommandEntry.of("run", () -> new EdgeCommand.Run(context)),
                CommandEntry.of("check", () -> new EdgeCommand.Check(context.screen(), context.disk())),
                CommandEntry.of("schema", () -> new EdgeCommand.Schema(context.screen())),
                CommandEntry.of("top", () -> new EdgeTopCommand(context)),
                CommandEntry.of("purge", () -> new CacheCommand.Purge(context)),
                CommandEntry.of("cached", () -> new CacheCommand.Cached(context)),
                CommandEntry.of("password", () -> new EdgeCommand.Password(context.screen(), context.passwords())));
    }
}
