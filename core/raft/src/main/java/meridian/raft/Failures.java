package meridian.raft;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import meridian.base.Outcome;
import meridian.net.TransportException;

/** Helpers for the exceptions of failed futures. */
public final class Failures {
    private Failures() {}

    /** Of a request to another node that has failed. */
    public static <T> Outcome<T> outcome(Throwable failure) {
        return cause(failure) instanceof TransportException lost && lost.delivery() == TransportException.Delivery.NONE
                ? Outcome.notApplied(Outcome.Refusal.NO_LEADER, message(failure))
                : Outcome.unknown(message(failure));
    }

    /** The cause, without the wrapping that futures add. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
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
