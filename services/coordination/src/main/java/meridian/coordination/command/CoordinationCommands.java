package meridian.coordination.command;

import java.util.List;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;

/** The commands that run another command while holding a lock or permits, by name. */
public final class CoordinationCommands {
    private CoordinationCommands() {}

    public static List<CommandEntry> all(CommandContext context) {
        return List.of(
                CommandEntry.of("lock", () -> new LockCommand(context.remote(), context.screen())),
                CommandEntry.of("semaphore", () -> new SemaphoreCommand(context.remote(), context.screen())),
                CommandEntry.of("elect", () -> new ElectCommand(context.remote(), context.screen())));
    }
}
