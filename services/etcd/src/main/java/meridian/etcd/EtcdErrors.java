package meridian.etcd;

import io.grpc.Status;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.AccessProblem;
import meridian.base.Outcome;
import meridian.server.Tasks;
import meridian.store.NotPermitted;
import meridian.store.NotSupported;
import meridian.store.Reply;
import meridian.store.StoreError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's errors. Clients recognise them by code and text, so both are part of the API (etcd's {@code
 * api/v3rpc/rpctypes/error.go}).
 *
 * <p>A write that was not applied and one with an unknown outcome may both end as {@code UNAVAILABLE}, but with
 * different texts: only {@link #TIMED_OUT} means unknown.
 */
public final class EtcdErrors {
    public static final Status EMPTY_KEY = invalid("etcdserver: key is not provided");
    public static final Status KEY_NOT_FOUND = invalid("etcdserver: key not found");
    public static final Status VALUE_PROVIDED = invalid("etcdserver: value is provided");
    public static final Status LEASE_PROVIDED = invalid("etcdserver: lease is provided");
    public static final Status INVALID_SORT = invalid("etcdserver: invalid sort option");
    static final Status TOO_LARGE = invalid("etcdserver: request is too large");
    public static final Status TOO_MANY_REQUESTS =
            Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");

    /** The request was never complete, so nothing was applied. */
    public static final Status TOO_SLOW = Status.RESOURCE_EXHAUSTED.withDescription(
            "the request was not complete in time, or too many others were not");

    public static final Status PEER_URL_EXISTS = precondition("etcdserver: Peer URLs already exists");
    public static final Status BAD_MEMBER_URLS = invalid("etcdserver: given member URLs are invalid");
    public static final Status MEMBER_NOT_FOUND = Status.NOT_FOUND.withDescription("etcdserver: member not found");
    public static final Status NOT_A_LEARNER = precondition("etcdserver: can only promote a learner member");
    public static final Status LEARNER_NOT_READY =
            precondition("etcdserver: can only promote a learner member which is in sync with leader");
    public static final Status NO_VOTE_LEFT =
            precondition("the member was not added as a learner, so the cluster decides whether it votes");
    public static final Status BAD_TRANSFEREE = precondition("etcdserver: bad leader transferee");

    static final Status USER_NAME_EMPTY = invalid("etcdserver: user name is empty");
    public static final Status PERMISSION_NOT_GIVEN = invalid("etcdserver: permission not given");
    public static final Status INVALID_AUTH_MANAGEMENT = invalid("etcdserver: invalid auth management");
    static final Status LOGIN_FAILED = invalid("etcdserver: authentication failed, invalid user ID or password");
    static final Status INVALID_TOKEN = Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");
    static final Status PERMISSION_DENIED = Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");

    /** Meridian's own: etcd runs no code for its clients. */
    static final Status OWNER_REQUIRED =
            Status.PERMISSION_DENIED.withDescription("meridian: this requires " + AccessProblem.OWNERS_SECRET);

    /** Meridian's own: etcd does not throttle logins. */
    static final Status LOCKED_OUT = Status.RESOURCE_EXHAUSTED.withDescription(
            "meridian: too many failed logins from your address: wait a minute and try again");

    /** Meridian's own, like API tokens. */
    static final Status TOKEN_NOT_FOUND = Status.NOT_FOUND.withDescription("meridian: there is no such token");

    public static final Status NO_LEADER = Status.UNAVAILABLE.withDescription("etcdserver: no leader");
    public static final Status NOT_LEADER = precondition("etcdserver: not leader");
    static final Status LEADER_CHANGED = Status.UNAVAILABLE.withDescription("etcdserver: leader changed");
    public static final Status STOPPED = Status.UNAVAILABLE.withDescription("etcdserver: server stopped");
    public static final Status TIMED_OUT = Status.UNAVAILABLE.withDescription("etcdserver: request timed out");

    /** Meridian's own: etcd raises any alarm number. */
    public static final Status UNKNOWN_ALARM = invalid("meridian: unknown alarm: use NOSPACE (1) or CORRUPT (2)");

    private static final Set<String> REFUSALS = Set.of(
            text(USER_NAME_EMPTY),
            text(INVALID_TOKEN),
            text(PERMISSION_DENIED),
            text(LOGIN_FAILED),
            text(LOCKED_OUT),
            text(OWNER_REQUIRED));

    private static final Logger LOG = LoggerFactory.getLogger(EtcdErrors.class);

    private EtcdErrors() {}

    private static Status invalid(String text) {
        return Status.INVALID_ARGUMENT.withDescription(text);
    }

    private static Status precondition(String text) {
        return Status.FAILED_PRECONDITION.withDescription(text);
    }

    public static Status of(StoreError error) {
        return switch (error) {
            case StoreError.Compacted _ ->
                Status.OUT_OF_RANGE.withDescription("etcdserver: mvcc: required revision has been compacted");
            case StoreError.TooManyEvents(long revision, var _) ->
                Status.OUT_OF_RANGE.withDescription(
                        "meridian: revision " + revision
                                + " changed too many of the watched keys to send: read them again, and watch from a later revision");
            case StoreError.FutureRevision _ ->
                Status.OUT_OF_RANGE.withDescription("etcdserver: mvcc: required revision is a future revision");
            case StoreError.LeaseNotFound _ ->
                Status.NOT_FOUND.withDescription("etcdserver: requested lease not found");
            case StoreError.LeaseExists _ -> precondition("etcdserver: lease already exists");
            case StoreError.LeaseTooLong _ -> Status.OUT_OF_RANGE.withDescription("etcdserver: too large lease TTL");
            case StoreError.KeyNotFound _ -> KEY_NOT_FOUND;
            case StoreError.DuplicateKey _ -> invalid("etcdserver: duplicate key given in txn request");
            case StoreError.EmptyKey _ -> EMPTY_KEY;
            case StoreError.TooManyOperations _ -> invalid("etcdserver: too many operations in txn request");
            case StoreError.TooLarge _ -> TOO_LARGE;
            case StoreError.NoSpace _ ->
                Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded");
            case StoreError.TooManyRequests _ -> TOO_MANY_REQUESTS;
            case StoreError.Corrupt _ -> Status.DATA_LOSS.withDescription("etcdserver: corrupt cluster");
            case StoreError.Transient _ -> LEADER_CHANGED;
            case StoreError.AccessRefused(AccessProblem problem) -> of(problem);
            case StoreError.FeatureLevelTooLow _ ->
                precondition(
                        "meridian: not all members support this yet: upgrade all of them, then run meridian upgrade finish");
        };
    }

    private static Status of(AccessProblem problem) {
        return switch (problem) {
            // etcd has one text for both.
            case LOGIN_REQUIRED, USER_NAME_EMPTY -> USER_NAME_EMPTY;
            case INVALID_TOKEN -> INVALID_TOKEN;
            case PERMISSION_DENIED -> PERMISSION_DENIED;
            case LOGIN_FAILED -> LOGIN_FAILED;
            case LOCKED_OUT -> LOCKED_OUT;
            case OWNER_REQUIRED -> OWNER_REQUIRED;
            case NOT_ENABLED -> precondition("etcdserver: authentication is not enabled");
            case ROOT_USER_MISSING -> precondition("etcdserver: root user does not exist");
            case ROOT_ROLE_MISSING -> precondition("etcdserver: root user does not have root role");
            case USER_EXISTS -> precondition("etcdserver: user name already exists");
            case USER_NOT_FOUND -> precondition("etcdserver: user name not found");
            case ROLE_EXISTS -> precondition("etcdserver: role name already exists");
            case ROLE_NAME_EMPTY -> invalid("etcdserver: role name is empty");
            case ROLE_NOT_FOUND -> precondition("etcdserver: role name not found");
            case ROLE_NOT_GRANTED -> precondition("etcdserver: role is not granted to the user");
            case PERMISSION_NOT_GIVEN -> PERMISSION_NOT_GIVEN;
            case PERMISSION_NOT_GRANTED -> precondition("etcdserver: permission is not granted to the role");
            case INVALID_MANAGEMENT -> INVALID_AUTH_MANAGEMENT;
            case TOKEN_NOT_FOUND -> TOKEN_NOT_FOUND;
            case TOO_MANY_TOKENS ->
                Status.RESOURCE_EXHAUSTED.withDescription(
                        "meridian: the user has 100 tokens, which is the limit: revoke an unused one");
            case TOKEN_TITLE_TOO_LONG -> invalid("meridian: a token's name may have 128 characters");
        };
    }

    /** Returns whether the status is an access denial. */
    public static boolean isRefusal(Status status) {
        return REFUSALS.contains(text(status));
    }

    public static Status of(Outcome.Refusal refusal, String message) {
        return switch (refusal) {
            case NO_LEADER -> NO_LEADER;
            // A retry helps in all of these: a node whose session has expired opens a new one.
            case LEADER_CHANGED, SESSION_EXPIRED, OVERTAKEN -> LEADER_CHANGED;
            case OVERLOADED -> TOO_MANY_REQUESTS;
            case TOO_LARGE -> TOO_LARGE;
            case STOPPED -> STOPPED;
            // etcd has no message for most of these, so we use our own.
            case INVALID -> precondition("meridian: " + message);
        };
    }

    /**
     * Returns the outcome of a failed call. An unexpected exception is a bug: it is logged, and the client gets no
     * details.
     */
    public static CallOutcome of(Throwable failure) {
        return switch (failure) {
            case CompletionException wrapped when wrapped.getCause() != null -> of(wrapped.getCause());
            case EtcdException known -> known.ending();
            case NotSupported lack ->
                CallOutcome.refused(of(Outcome.Refusal.INVALID, String.valueOf(lack.getMessage())));
            case NotPermitted refused -> CallOutcome.refused(of(refused.error()));
            case RejectedExecutionException _ -> CallOutcome.refused(TOO_MANY_REQUESTS);
            default -> {
                Tasks.failed("A request", failure);
                yield CallOutcome.unknown(
                        Status.INTERNAL.withDescription("meridian: internal error, see the node's log"));
            }
        };
    }

    public static String text(Status status) {
        return String.valueOf(status.getDescription());
    }

    /** Formats a status as Go does, which is how etcd reports a denied watch; clients compare it. */
    public static String rpcText(Status status) {
        String code = Stream.of(status.getCode().name().split("_", -1))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
        return "rpc error: code = " + code + " desc = " + text(status);
    }

    /** Returns the exception for a request that was refused, and so not applied. */
    public static EtcdException because(Status status) {
        return new EtcdException(CallOutcome.refused(status));
    }

    /** Returns the reply of a successful request. */
    public static <T> Reply.Done<T> done(Reply<T> reply) {
        return switch (reply) {
            case Reply.Done<T> done -> done;
            case Reply.Refused<T>(StoreError error) -> throw because(of(error));
            case Reply.NotApplied<T>(Outcome.Refusal refusal, String message) -> {
                Status status = of(refusal, message);
                LOG.debug("{}: {}", status.getDescription(), message);
                throw because(status);
            }
            case Reply.Unknown<T>(String message) -> {
                LOG.debug("unknown outcome: {}", message);
                throw new EtcdException(CallOutcome.unknown(TIMED_OUT));
            }
        };
    }
}
