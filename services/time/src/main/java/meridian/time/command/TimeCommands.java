package meridian.time.command;

import java.util.List;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;

/** All time commands, by name. */
public final class TimeCommands {
    private TimeCommands() {}

    public static List<CommandEntry> all(CommandContext context) {
        return List.of(new CommandEntry(
                "time", () -> new TimeCommand(context.localNodes(), context.screen()), () -> below(context)));
    }

    private static List<CommandEntry> below(CommandContext context) {
        return List.of(
                CommandEntry.of("query", () -> new TimeQueryCommand(context.screen())),
                CommandEntry.of(
                        "plot", () -> new TimePlotCommand(context.localNodes(), context.screen(), context.disk())));
    }
}
