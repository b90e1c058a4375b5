package meridian.client.internal;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Set;
import java.util.stream.Stream;

/** What a failed attempt means. */
public enum RetryDecision {
    /** The node was not reached. Nothing happened. */
    NOT_SENT,
    /** Nothing happened, and another time or at another node it may. */
    NOT_NOW,
    /** Nothing happened, and it never will like this. */
    REFUSED,
    /** Nothing happened, because nobody was logged in. */
    NOT_LOGGED_IN,
    /** Nothing happened, and nothing will for whoever is logged in. */
    FORBIDDEN,
    /** It happened, but the answer is larger than what this client reads, and would be again. */
    UNREADABLE,
    /** Nobody knows. */
    OPEN;

    public static final Metadata.Key<String> OUTCOME =
            Metadata.Key.of("meridian-outcome", Metadata.ASCII_STRING_MARSHALLER);

    /** Whatever etcd's servers and ours say of themselves begins like this; what gRPC says does not. */
    private static final Set<String> SERVER_WORDS =
            Set.of("etcdserver: ", "meridian: ", "auth: ", "mutex: ", "election: ");

    /** The one thing a server says when it does not know either. */
    private static final String TIMED_OUT = "etcdserver: request timed out";

    /** What gRPC says to a message that is too large, on either side. */
    private static final String TOO_LARGE = "gRPC message exceeds maximum size";

    private static final String NO_LOGIN = "etcdserver: user name is empty";
    private static final String BAD_TOKEN = "etcdserver: invalid auth token";
    private static final String NO_PERMISSION = "etcdserver: permission denied";
    private static final String WRONG_LOGIN = "etcdserver: authentication failed";
    private static final String LOCKED_OUT = "meridian: too many failed logins";

    /**
     * @param sent may anything of the request have left this process?
     * @param answered had an answer begun? Then the node had taken the request.
     */
    static RetryDecision of(Status status, Metadata trailers, boolean sent, boolean answered) {
        if (!sent) {
            return NOT_SENT;
        }
        if (String.valueOf(status.getDescription()).startsWith(TOO_LARGE)) {
            return answered ? UNREADABLE : REFUSED;
        }
        String outcome = trailers.get(OUTCOME);
        if ("unknown".equals(outcome)) {
            return OPEN;
        }
        RetryDecision decision = of(status.getCode(), String.valueOf(status.getDescription()));
        return decision == OPEN && "not-applied".equals(outcome) ? NOT_NOW : decision;
    }

    /** @param reason why a node ended what it had begun, with or without the status that it would have failed with */
    static RetryDecision of(String reason) {
        return of(Status.Code.UNAVAILABLE, reason.substring(Math.max(0, reason.indexOf("etcdserver: "))));
    }

    private static RetryDecision of(Status.Code code, String text) {
        if (text.startsWith(TIMED_OUT)) {
            return OPEN;
        }
        if (code == Status.Code.UNAUTHENTICATED || text.startsWith(NO_LOGIN) || text.startsWith(BAD_TOKEN)) {
            return NOT_LOGGED_IN;
        }
        if (code == Status.Code.PERMISSION_DENIED
                || Stream.of(NO_PERMISSION, WRONG_LOGIN, LOCKED_OUT).anyMatch(text::startsWith)) {
            return FORBIDDEN;
        }
        boolean serverSaysSo = SERVER_WORDS.stream().anyMatch(text::startsWith);
        return switch (code) {
            case UNAVAILABLE, RESOURCE_EXHAUSTED -> serverSaysSo ? NOT_NOW : OPEN;
            case INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS, FAILED_PRECONDITION, OUT_OF_RANGE, UNIMPLEMENTED ->
                REFUSED;
            case UNKNOWN, DATA_LOSS -> serverSaysSo ? REFUSED : OPEN;
            case INTERNAL, ABORTED, CANCELLED, DEADLINE_EXCEEDED, OK, PERMISSION_DENIED, UNAUTHENTICATED -> OPEN;
        };
    }

    boolean isCertain() {
        return this != OPEN && this != UNREADABLE;
    }

    /** May the same request be sent again, here or elsewhere? */
    boolean allowsRetry(Idempotency effect) {
        return switch (this) {
            case NOT_SENT, NOT_NOW -> true;
            case OPEN -> effect != Idempotency.WRITE;
            case REFUSED, NOT_LOGGED_IN, FORBIDDEN, UNREADABLE -> false;
        };
    }

    /** Is the node to be left alone for a while? */
    boolean blamesNode() {
        return this == NOT_SENT || this == NOT_NOW || this == OPEN;
    }
}
