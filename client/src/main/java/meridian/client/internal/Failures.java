package meridian.client.internal;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import meridian.client.AccessException;
import meridian.client.InvalidRequestException;
import meridian.client.MeridianException;
import meridian.client.NotAppliedException;
import meridian.client.OutcomeUnknownException;
import meridian.client.SessionLostException;
import meridian.client.internal.Attempt.Completion;
import org.jspecify.annotations.Nullable;

/** Maps failures to the client's exceptions. */
public final class Failures {
    private static final String LEASE_NOT_FOUND = "requested lease not found";
    private static final String LEASE_EXISTS = "lease already exists";
    private static final String LOCK_EXPIRED = "mutex: session is expired";
    private static final String SESSION_ENDED = "the session ended while it waited";
    private static final String NOT_LEADER = "election: not leader";
    private static final String NO_LEADER_ELECTED = "election: no leader";

    private Failures() {}

    /** @param attempts the number of attempts */
    record Circumstances(String request, String node, int attempts) {}

    /** @param inDoubt whether any attempt, not necessarily the last, may have been applied */
    static MeridianException exception(
            Circumstances where, Completion.Failed<?> failure, Idempotency effect, boolean inDoubt) {
        String reported = failure.decision() == RetryDecision.UNREADABLE
                ? "the answer of " + where.node() + " is larger than messageBytesMax (" + failure.text() + ")"
                : where.node() + " said \"" + failure.text() + "\"";
        Throwable cause = failure.status().asException();
        if (inDoubt && effect != Idempotency.READ) {
            return new OutcomeUnknownException(
                    where.request() + " may have happened or not: " + reported + ". Read before you write again.",
                    cause);
        }
        return switch (failure.decision()) {
            case NOT_SENT, NOT_NOW, OPEN ->
                new NotAppliedException(
                        where.request() + " did not happen, attempts: " + where.attempts() + "; in the last one "
                                + reported + ". Try again later.",
                        cause);
            case REFUSED -> new InvalidRequestException(where.request() + " was refused: " + reported + ".", cause);
            case UNREADABLE ->
                new InvalidRequestException(
                        where.request() + " was not applied: " + reported
                                + ". Request less at a time, or raise messageBytesMax.",
                        cause);
            case NOT_LOGGED_IN ->
                new AccessException(
                        where.request() + " needs a login: " + reported
                                + ". Give the client a user and a password, a valid token, or a certificate.",
                        cause);
            case FORBIDDEN ->
                new AccessException(
                        where.request() + " is not allowed: " + reported + ". Check the user and its roles.", cause);
        };
    }

    static MeridianException closed(String request, boolean inDoubt) {
        return inDoubt
                ? new OutcomeUnknownException(
                        request + " may have happened or not: the client was closed before it was known", null)
                : new NotAppliedException(request + " did not happen: the client is closed", null);
    }

    static Throwable withoutLogin(String request, Throwable error, boolean inDoubt) {
        if (inDoubt) {
            return new OutcomeUnknownException(
                    request + " has an unknown outcome, and cannot be retried without a login", error);
        }
        return error instanceof TimeoutException
                ? new NotAppliedException(request + " did not happen: there was no login in time", error)
                : error;
    }

    public static boolean isLeaseGone(MeridianException failure) {
        return failure.text().contains(LEASE_NOT_FOUND)
                || failure.text().contains(SESSION_ENDED)
                || failure.text().contains(LOCK_EXPIRED)
                || failure.text().contains(NOT_LEADER);
    }

    /** A refusal because the session has ended is not the caller's error. */
    public static MeridianException lostIfSo(InvalidRequestException refusal, @Nullable Object session) {
        return isLeaseGone(refusal)
                ? new SessionLostException(session + " has ended, and with it what it waited for", refusal)
                : refusal;
    }

    public static boolean isLeaseThere(MeridianException failure) {
        return failure.text().contains(LEASE_EXISTS);
    }

    public static boolean isNoLeader(MeridianException failure) {
        return failure.text().contains(NO_LEADER_ELECTED);
    }

    static Throwable unwrapped(@Nullable Throwable failure) {
        return switch (failure) {
            case null -> new IllegalStateException("there was neither a response nor a failure");
            case CompletionException wrapped when wrapped.getCause() != null -> unwrapped(wrapped.getCause());
            case ExecutionException wrapped when wrapped.getCause() != null -> unwrapped(wrapped.getCause());
            default -> failure;
        };
    }

    /** Returns the exception for a failed future, with the waiting caller's stack trace. */
    static RuntimeException rethrown(Throwable failure) {
        return switch (unwrapped(failure)) {
            case MeridianException known -> known.again();
            case CancellationException cancelled -> cancelled;
            case RuntimeException other -> other;
            case Throwable other -> new IllegalStateException(other);
        };
    }
}
