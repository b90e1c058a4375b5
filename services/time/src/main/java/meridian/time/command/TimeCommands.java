package meridian.time.command;

import java.util.List;
import meridian.command.CommandEntry;

/** All time commands, by name. */
public final class TimeCommands {
    private TimeCommands() {}

    public static List<CommandEntry> all() {
        return List.of(new CommandEntry("time", () -> new TimeCommand(), () -> below()));
    }

    private static List<CommandEntry> below() {
        return List.of(CommandEntry.of("query", () -> new TimeQueryCommand()));
    }
}
