package meridian.raft;

import java.util.concurrent.CompletionException;

/** Helpers for the exceptions of failed futures. */
public final class Failures {
    private Failures() {}

    /** The cause, without the wrapping that futures add. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    public static String message(Throwable failure) {
        Throwable cause = cause(failure);
        String message = cause.getMessage();
        return message == null ? cause.getClass().getSimpleName() : message;
    }
}
