package meridian.command;

import java.io.InputStream;
import meridian.base.Disk;

/** Services that the CLI provides to a command. */
public interface CommandContext {
    Screen screen();

    Disk disk();

    PasswordSource passwords();

    /** Returns the command's standard input. */
    InputStream input();

    /** Creates the options that select a cluster. Each command needs its own instance. */
    Remote remote();

    /** Creates the options that select the nodes of this machine. Each command needs its own instance. */
    LocalNodes localNodes();

    /** Creates the options that describe the nodes to restore. Each command needs its own instance. */
    RestoreTarget restoreTarget();

    /** Prints the log to the terminal until the result is closed. Commands that run a server use this. */
    Closing showLog();

    /** A closeable that throws no checked exception. */
    @FunctionalInterface
    interface Closing extends AutoCloseable {
        @Override
        void close();
    }
}
