package meridian.client;

import org.jspecify.annotations.Nullable;

/**
 * A failed call. Its type gives the outcome, and so how to react: <ul> <li>{@link NotAppliedException}: nothing was
 * applied. It may be retried. <li>{@link OutcomeUnknownException}: it may have been applied. Read before you write
 * again. <li>{@link InvalidRequestException}, {@link AccessException}: nothing was applied, and a retry does not help.
 * <li>{@link SessionLostException}: its session has ended, and with it all its holds. </ul>
 */
public abstract sealed class MeridianException extends RuntimeException
        permits NotAppliedException,
                OutcomeUnknownException,
                InvalidRequestException,
                AccessException,
                SessionLostException {
    MeridianException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns whether the request may have been applied anyway. */
    public final boolean mayHaveHappened() {
        return this instanceof OutcomeUnknownException;
    }

    /** Returns a copy with the caller's stack trace. The original's is that of an internal thread. */
    public abstract MeridianException again();

    public final String text() {
        return String.valueOf(getMessage());
    }
}
