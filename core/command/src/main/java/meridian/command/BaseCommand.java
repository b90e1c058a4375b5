package meridian.command;

import meridian.base.Disk;

/** The base class of commands. A command also implements {@code Runnable}, or {@code Callable} if it chooses its exit code. */
public abstract class BaseCommand {
    /** {@link CommandEntry#build} binds it while a command is constructed, so that commands need no constructors to pass it on. */
    static final ScopedValue<CommandContext> CONTEXT = ScopedValue.newInstance();

    protected final CommandContext context = CONTEXT.get();
    protected final Screen screen = context.screen();
    protected final Disk disk = context.disk();
}
