package meridian.command;

import java.io.InputStream;
import meridian.base.Disk;

/** What the command line lends a command. */
public interface CommandContext {
    Screen screen();

    Disk disk();

    PasswordSource passwords();

    /** What is typed or piped into it. */
    InputStream input();

    /** A new one for each command, since it holds the command's options. */
    Remote remote();

    /** A new one for each command, since it holds the command's options. */
    LocalNodes localNodes();

    /** A new one for each command, since it holds the command's options. */
    RestoreTarget restoreTarget();

    /** For commands that are servers: shows on the screen what they log, until it is closed. */
    Closing showLog();

    /** Ends something without trouble. */
    @FunctionalInterface
    interface Closing extends AutoCloseable {
        @Override
        void close();
    }
}
