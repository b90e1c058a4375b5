package meridian.edge.command;

import java.util.List;
import meridian.command.CommandEntry;

/** All gateway commands, by name. */
public final class EdgeCommands {
    private EdgeCommands() {}

    public static List<CommandEntry> all() {
        return List.of(
                CommandEntry.group("edge", "Runs and watches gateways, and purges their caches.", () -> below()));
    }

    private static List<CommandEntry> below() {
        return List.of(
                CommandEntry.of("run", () -> new EdgeCommand.Run()),
                CommandEntry.of("check", () -> new EdgeCommand.Check()),
                CommandEntry.of("schema", () -> new EdgeCommand.Schema()),
                CommandEntry.of("top", () -> new EdgeTopCommand()),
                CommandEntry.of("purge", () -> new CacheCommand.Purge()),
                CommandEntry.of("cached", () -> new CacheCommand.Cached()),
                CommandEntry.of("password", () -> new EdgeCommand.Password()));
    }
}
