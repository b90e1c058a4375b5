package meridian.coordination.command;

import java.util.List;
import meridian.command.CommandEntry;

/** The commands that run another command while holding a lock or permits, by name. */
public final class CoordinationCommands {
    private CoordinationCommands() {}

    public static List<CommandEntry> all() {
        return List.of(
                CommandEntry.of("lock", () -> new LockCommand()),
                CommandEntry.of("semaphore", () -> new SemaphoreCommand()),
                CommandEntry.of("elect", () -> new ElectCommand()));
    }
}
