package meridian.base;

import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.util.regex.Pattern;

/** Tells a failure of the machine from damaged data, where a library reports both with the same exception. */
public final class SystemErrors {
    /** Java has no error numbers, but passes on the C library's messages for them. */
    private static final Pattern MESSAGES = Pattern.compile(
            "No space left|quota exceeded|Read-only file system|Permission denied|Operation not permitted"
                    + "|Too many open files|Input/output error|Address already in use");

    private SystemErrors() {}

    /** Returns whether the disk has failed to read the data, as with a bad sector. */
    public static boolean isFailedRead(UncheckedIOException failure) {
        return String.valueOf(failure.getCause()).contains("Input/output error");
    }

    /** Returns whether the failure says nothing about the data, as after a full disk or an interrupt. */
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AccessDeniedException
                    || cause instanceof VirtualMachineError
                    || cause instanceof InterruptedException
                    || cause instanceof InterruptedIOException
                    || cause instanceof ClosedByInterruptException
                    || cause instanceof OverlappingFileLockException
                    || MESSAGES.matcher(String.valueOf(cause.getMessage())).find()) {
                return true;
            }
        }
        return Thread.currentThread().isInterrupted();
    }
}
