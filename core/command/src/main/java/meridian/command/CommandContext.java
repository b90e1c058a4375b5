package meridian.command;

import java.io.InputStream;
import meridian.base.Disk;

/** Services that the CLI provides to a command. */
public interface CommandContext {
    Screen screen();

    Disk disk();

    PasswordSource passwords();

    /** Standard input. */
    InputStream input();

    /** A new one for each command, since it holds the command's options. */
    Remote remote();

    /** A new one for each command, since it holds the command's options. */
    LocalNodes localNodes();

    /** A new one for each command, since it holds the command's options. */
    RestoreTarget restoreTarget();

    /** For server commands: prints the log to the terminal until closed. */
    Closing showLog();

    /** A closeable that throws no checked exception. */
    @FunctionalInterface
    interface Closing extends AutoCloseable {
        @Override
        void close();
    }
}
