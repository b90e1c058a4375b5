package meridian.api;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAUTHENTICATED;
import static meridian.server.Refusal.Code.UNAVAILABLE;
import static meridian.server.Refusal.Code.UNKNOWN_OUTCOME;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.access.AccessProblem;
import meridian.base.Outcome;
import meridian.server.Refusal;
import meridian.store.NotPermitted;
import meridian.store.Reply;
import meridian.store.StoreError;

/** Turns the store's errors into refusals. */
public final class StoreReplies {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private StoreReplies() {}

    /** Waits for a store request, and refuses unless it was applied. */
    public static <T> Reply.Done<T> await(CompletableFuture<Reply<T>> requested) {
        try {
            return switch (requested.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                case Reply.Done<T> done -> done;
                case Reply.Refused<T>(StoreError error) -> throw refusal(error);
                case Reply.NotApplied<T>(Outcome.Refusal reason, String message)
                when reason == Outcome.Refusal.INVALID -> throw new Refusal(REFUSED, message);
                case Reply.NotApplied<T>(var _, String message) ->
                    throw new Refusal(UNAVAILABLE, "The request was not applied and can be retried: " + message);
                case Reply.Unknown<T>(String message) ->
                    throw new Refusal(UNKNOWN_OUTCOME, "The outcome of the request is unknown: " + message);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Refusal(UNAVAILABLE, "The node is stopping.", e);
        } catch (TimeoutException e) {
            throw new Refusal(UNKNOWN_OUTCOME, "The store did not respond within " + TIMEOUT.toSeconds() + " s.", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof NotPermitted refused
                    ? refusal(refused.error())
                    : new Refusal(UNAVAILABLE, "The store does not respond: " + e.getCause(), e);
        }
    }

    public static Refusal refusal(StoreError error) {
        return switch (error) {
            case StoreError.AccessRefused(AccessProblem problem) -> refusal(problem);
            case StoreError.Compacted(long revision) ->
                new Refusal(REFUSED, "That revision has been compacted: history starts at revision " + revision + ".");
            case StoreError.TooManyEvents(long revision, var _) ->
                new Refusal(REFUSED, "Revision " + revision + " changed too many keys to show.");
            case StoreError.TooManyRequests(var limit) ->
                new Refusal(BUSY, "The node is overloaded (" + limit.name() + "): try again.");
            case StoreError.NoSpace(long used, long quota) ->
                new Refusal(
                        UNAVAILABLE,
                        "The store is full, " + used + " of " + quota + " bytes: compact and defragment it first.");
            case StoreError.TooLarge(long bytes, long max) ->
                new Refusal(INVALID, bytes + " bytes exceed the limit of " + max + " bytes.");
            case StoreError.LeaseNotFound _ -> new Refusal(NOT_FOUND, "The lease has expired.");
            case StoreError.KeyNotFound _ -> new Refusal(REFUSED, "The key no longer exists.");
            case StoreError.Transient _ -> new Refusal(UNAVAILABLE, "The keys are busy: try again.");
            case StoreError.Corrupt _ -> new Refusal(UNAVAILABLE, "The nodes' data differ, so writes are refused.");
            case StoreError.FeatureLevelTooLow _ ->
                new Refusal(
                        UNAVAILABLE,
                        "Not all nodes support this yet: upgrade all of them, then run meridian upgrade finish.");
            case StoreError.FutureRevision _,
                    StoreError.LeaseExists _,
                    StoreError.LeaseTooLong _,
                    StoreError.DuplicateKey _,
                    StoreError.EmptyKey _,
                    StoreError.TooManyOperations _ -> new Refusal(INVALID, "The store refuses it: " + error);
        };
    }

    private static Refusal refusal(AccessProblem problem) {
        return switch (problem) {
            case LOGIN_REQUIRED -> new Refusal(UNAUTHENTICATED, "Log in first.");
            case INVALID_TOKEN -> new Refusal(UNAUTHENTICATED, "Your login has expired: log in again.");
            case LOGIN_FAILED -> new Refusal(UNAUTHENTICATED, "Invalid user name or password.");
            case LOCKED_OUT ->
                new Refusal(BUSY, "Too many logins from your address failed: wait a minute and try again.");
            case PERMISSION_DENIED -> new Refusal(Refusal.Code.PERMISSION_DENIED, "Your roles do not allow this.");
            case OWNER_REQUIRED ->
                new Refusal(Refusal.Code.PERMISSION_DENIED, "This requires " + AccessProblem.OWNERS_SECRET);
            case USER_NOT_FOUND -> new Refusal(NOT_FOUND, "The user does not exist.");
            case ROLE_NOT_FOUND -> new Refusal(NOT_FOUND, "The role does not exist.");
            case TOKEN_NOT_FOUND -> new Refusal(NOT_FOUND, "The token does not exist.");
            case ROLE_NOT_GRANTED -> conflict("The user does not have this role.");
            case PERMISSION_NOT_GRANTED -> conflict("The role has no grant for exactly this name or prefix.");
            case USER_EXISTS, ROLE_EXISTS -> conflict("It exists already.");
            case NOT_ENABLED -> conflict("Access control is off.");
            case ROOT_USER_MISSING, ROOT_ROLE_MISSING, INVALID_MANAGEMENT ->
                conflict("Access control needs the user root, with the role root.");
            case TOO_MANY_TOKENS -> conflict("The user has too many tokens: delete some.");
            case TOKEN_TITLE_TOO_LONG -> new Refusal(INVALID, "The token's name is too long.");
            case USER_NAME_EMPTY, ROLE_NAME_EMPTY, PERMISSION_NOT_GIVEN ->
                new Refusal(INVALID, "The name is empty or invalid.");
        };
    }

    private static Refusal conflict(String message) {
        return new Refusal(REFUSED, message);
    }
}
