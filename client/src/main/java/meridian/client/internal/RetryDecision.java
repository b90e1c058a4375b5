package meridian.client.internal;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Set;
import java.util.stream.Stream;

/** Classifies a failed attempt. */
public enum RetryDecision {
    /** The node was not reached. Nothing was applied. */
    NOT_SENT,
    /** Nothing was applied, and a retry may succeed. */
    NOT_NOW,
    /** Nothing was applied, and a retry would fail too. */
    REFUSED,
    /** Nothing was applied, because the client is not logged in. */
    NOT_LOGGED_IN,
    /** Nothing was applied: permission denied. */
    FORBIDDEN,
    /** It was applied, but the response exceeds this client's size limit, and would again. */
    UNREADABLE,
    /** The outcome is unknown. */
    OPEN;

    public static final Metadata.Key<String> OUTCOME =
            Metadata.Key.of("meridian-outcome", Metadata.ASCII_STRING_MARSHALLER);

    /** Prefixes of error messages from etcd's servers and ours; gRPC's own messages have none of them. */
    private static final Set<String> SERVER_WORDS =
            Set.of("etcdserver: ", "meridian: ", "auth: ", "mutex: ", "election: ");

    /** The only server error with an unknown outcome. */
    private static final String TIMED_OUT = "etcdserver: request timed out";

    /** gRPC's error for an oversized message, on either side. */
    private static final String TOO_LARGE = "gRPC message exceeds maximum size";

    private static final String NO_LOGIN = "etcdserver: user name is empty";
    private static final String BAD_TOKEN = "etcdserver: invalid auth token";
    private static final String NO_PERMISSION = "etcdserver: permission denied";
    private static final String WRONG_LOGIN = "etcdserver: authentication failed";
    private static final String LOCKED_OUT = "meridian: too many failed logins";

    /**
     * @param sent whether any part of the request may have left this process
     * @param responded whether a response had begun, so that the node had accepted the request
     */
    static RetryDecision of(Status status, Metadata trailers, boolean sent, boolean responded) {
        if (!sent) {
            return NOT_SENT;
        }
        if (String.valueOf(status.getDescription()).startsWith(TOO_LARGE)) {
            return responded ? UNREADABLE : REFUSED;
        }
        String outcome = trailers.get(OUTCOME);
        if ("unknown".equals(outcome)) {
            return OPEN;
        }
        RetryDecision decision = of(status.getCode(), String.valueOf(status.getDescription()));
        return decision == OPEN && "not-applied".equals(outcome) ? NOT_NOW : decision;
    }

    /** @param reason why a node ended a started call, with or without the status that it would have failed with */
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

    /** Returns whether the request may be retried, on any node. */
    boolean allowsRetry(Idempotency effect) {
        return switch (this) {
            case NOT_SENT, NOT_NOW -> true;
            case OPEN -> effect != Idempotency.WRITE;
            case REFUSED, NOT_LOGGED_IN, FORBIDDEN, UNREADABLE -> false;
        };
    }

    /** Returns whether to back off from the node. */
    boolean blamesNode() {
        return this == NOT_SENT || this == NOT_NOW || this == OPEN;
    }
}
