package meridian.component;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.access.AccessProblem;
import meridian.base.Outcome;
import meridian.command.ApiError;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.store.NotPermitted;
import meridian.store.Reply;
import meridian.store.StoreError;

/** An HTTP error response: a status and a human-readable message. */
public final class HttpException extends RuntimeException {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int GONE = 410;
    private static final int TOO_MANY = 429;
    private static final int TIMED_OUT = 504;

    private final int status;

    /** @param status one of {@link AdminResponse}'s */
    public HttpException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    public int status() {
        return status;
    }

    public ApiError error() {
        return new ApiError(Refusal.Code.of(status), String.valueOf(getMessage()));
    }

    public AdminResponse response() {
        return AdminResponse.json(status, Json.tree(error()));
    }

    /** Waits for a store request. */
    public static <T> Reply.Done<T> unless(CompletableFuture<Reply<T>> requested) {
        try {
            return switch (requested.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                case Reply.Done<T> done -> done;
                case Reply.Refused<T>(StoreError error) -> throw of(error);
                case Reply.NotApplied<T>(Outcome.Refusal reason, String message)
                when reason == Outcome.Refusal.INVALID -> throw new HttpException(AdminResponse.CONFLICT, message);
                case Reply.NotApplied<T>(var _, String message) ->
                    throw new HttpException(
                            AdminResponse.UNAVAILABLE, "The request was not applied and can be retried: " + message);
                case Reply.Unknown<T>(String message) ->
                    throw new HttpException(TIMED_OUT, "The outcome of the request is unknown: " + message);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HttpException(AdminResponse.UNAVAILABLE, "The node is stopping.");
        } catch (TimeoutException _) {
            throw new HttpException(TIMED_OUT, "The store did not respond within " + TIMEOUT.toSeconds() + " s.");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof NotPermitted refused
                    ? of(refused.error())
                    : new HttpException(AdminResponse.UNAVAILABLE, "The store does not respond: " + e.getCause());
        }
    }

    public static HttpException of(StoreError error) {
        return switch (error) {
            case StoreError.AccessRefused(AccessProblem problem) -> of(problem);
            case StoreError.Compacted(long revision) ->
                new HttpException(
                        GONE, "That revision has been compacted: history starts at revision " + revision + ".");
            case StoreError.TooManyEvents(long revision, var _) ->
                new HttpException(GONE, "Revision " + revision + " changed too many keys to show.");
            case StoreError.TooManyRequests(var limit) ->
                new HttpException(TOO_MANY, "The node is overloaded (" + limit.name() + "): try again.");
            case StoreError.NoSpace(long used, long quota) ->
                new HttpException(
                        AdminResponse.UNAVAILABLE,
                        "The store is full, " + used + " of " + quota + " bytes: compact and defragment it first.");
            case StoreError.TooLarge(long bytes, long max) ->
                new HttpException(AdminResponse.BAD_REQUEST, bytes + " bytes exceed the limit of " + max + " bytes.");
            case StoreError.LeaseNotFound _ -> new HttpException(AdminResponse.NOT_FOUND, "The lease has expired.");
            case StoreError.KeyNotFound _ -> new HttpException(AdminResponse.CONFLICT, "The key no longer exists.");
            case StoreError.Transient _ ->
                new HttpException(AdminResponse.UNAVAILABLE, "The keys are busy: try again.");
            case StoreError.Corrupt _ ->
                new HttpException(AdminResponse.UNAVAILABLE, "The nodes' data differ, so writes are refused.");
            case StoreError.FeatureLevelTooLow _ ->
                new HttpException(
                        AdminResponse.UNAVAILABLE,
                        "Not all nodes support this yet: upgrade all of them, then run meridian upgrade finish.");
            case StoreError.FutureRevision _,
                    StoreError.LeaseExists _,
                    StoreError.LeaseTooLong _,
                    StoreError.DuplicateKey _,
                    StoreError.EmptyKey _,
                    StoreError.TooManyOperations _ ->
                new HttpException(AdminResponse.BAD_REQUEST, "The store refuses it: " + error);
        };
    }

    private static HttpException of(AccessProblem problem) {
        return switch (problem) {
            case LOGIN_REQUIRED -> new HttpException(AdminResponse.UNAUTHORIZED, "Log in first.");
            case INVALID_TOKEN ->
                new HttpException(AdminResponse.UNAUTHORIZED, "Your login has expired: log in again.");
            case LOGIN_FAILED -> new HttpException(AdminResponse.UNAUTHORIZED, "Invalid user name or password.");
            case LOCKED_OUT ->
                new HttpException(TOO_MANY, "Too many logins from your address failed: wait a minute and try again.");
            case PERMISSION_DENIED -> new HttpException(AdminResponse.FORBIDDEN, "Your roles do not allow this.");
            case OWNER_REQUIRED ->
                new HttpException(AdminResponse.FORBIDDEN, "This requires " + AccessProblem.OWNERS_SECRET);
            case USER_NOT_FOUND -> new HttpException(AdminResponse.NOT_FOUND, "The user does not exist.");
            case ROLE_NOT_FOUND -> new HttpException(AdminResponse.NOT_FOUND, "The role does not exist.");
            case TOKEN_NOT_FOUND -> new HttpException(AdminResponse.NOT_FOUND, "The token does not exist.");
            case ROLE_NOT_GRANTED -> conflict("The user does not have this role.");
            case PERMISSION_NOT_GRANTED -> conflict("The role has no grant for exactly this name or prefix.");
            case USER_EXISTS, ROLE_EXISTS -> conflict("It exists already.");
            case NOT_ENABLED -> conflict("Access control is off.");
            case ROOT_USER_MISSING, ROOT_ROLE_MISSING, INVALID_MANAGEMENT ->
                conflict("Access control needs the user root, with the role root.");
            case TOO_MANY_TOKENS -> conflict("The user has too many tokens: delete some.");
            case TOKEN_TITLE_TOO_LONG -> new HttpException(AdminResponse.BAD_REQUEST, "The token's name is too long.");
            case USER_NAME_EMPTY, ROLE_NAME_EMPTY, PERMISSION_NOT_GIVEN ->
                new HttpException(AdminResponse.BAD_REQUEST, "The name is empty or invalid.");
        };
    }

    private static HttpException conflict(String message) {
        return new HttpException(AdminResponse.CONFLICT, message);
    }

    /** Parses the body of a request. An empty body stands for an empty object. */
    public static JsonNode requireJson(AdminRequest request) {
        try {
            return request.body().isEmpty()
                    ? Json.object()
                    : Json.read(request.body().array());
        } catch (IOException _) {
            throw new HttpException(AdminResponse.BAD_REQUEST, "The request body is not JSON.");
        }
    }

    /** Work that waits, and is interrupted only when the node stops. */
    public interface Wait<T> {
        T get() throws InterruptedException;
    }

    /** Returns the result of the work, or throws the error response for a node that is stopping. */
    public static <T> T unlessStopping(Wait<T> work) {
        try {
            return work.get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new HttpException(AdminResponse.UNAVAILABLE, "The node is stopping.");
        }
    }
}
