package meridian.command;

import java.io.IOException;

/** A command failure; the message gives the cause and the remedy. */
public sealed class Failure extends RuntimeException permits ApiFailure {
    public Failure(String message) {
        super(message);
    }

    public Failure(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns whether the same request may succeed a moment later. */
    boolean isTemporary() {
        return getCause() instanceof IOException;
    }
}
