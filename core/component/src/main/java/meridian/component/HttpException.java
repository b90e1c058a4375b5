package meridian.component;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.access.AccessProblem;
import meridian.server.AdminResponse;
import meridian.store.NotPermitted;
import meridian.store.Reply;
import meridian.store.StoreError;

/** Why somebody does not get what they ask a page for: an HTTP status, and a sentence for people. */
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

    AdminResponse answer() {
        return AdminResponse.json(status, JsonNodeFactory.instance.objectNode().put("error", getMessage()));
    }

    /** Waits for what the store was asked for. */
    public static <T> Reply.Done<T> unless(CompletableFuture<Reply<T>> asked) {
        try {
            return switch (asked.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                case Reply.Done<T> done -> done;
                case Reply.Refused<T>(StoreError error) -> throw of(error);
                case Reply.NotApplied<T>(var _, String message) ->
                    throw new HttpException(
                            AdminResponse.UNAVAILABLE, "It was not done, and can be tried again: " + message);
                case Reply.Unknown<T>(String message) ->
                    throw new HttpException(TIMED_OUT, "Nobody knows whether it was done: " + message);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HttpException(AdminResponse.UNAVAILABLE, "The node is stopping.");
        } catch (TimeoutException _) {
            throw new HttpException(TIMED_OUT, "The store did not answer within " + TIMEOUT.toSeconds() + " s.");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof NotPermitted refused
                    ? of(refused.error())
                    : new HttpException(AdminResponse.UNAVAILABLE, "The store does not answer: " + e.getCause());
        }
    }

    public static HttpException of(StoreError error) {
        return switch (error) {
            case StoreError.AccessRefused(AccessProblem problem) -> of(problem);
            case StoreError.Compacted(long revision) ->
                new HttpException(GONE, "That is forgotten: history begins at revision " + revision + ".");
            case StoreError.TooManyRequests(var limit) ->
                new HttpException(TOO_MANY, "The node has too much to do (" + limit.name() + "): try again.");
            case StoreError.NoSpace(long used, long quota) ->
                new HttpException(
                        AdminResponse.UNAVAILABLE,
                        "The store is full, " + used + " of " + quota + " bytes: compact and defragment it first.");
            case StoreError.TooLarge(long bytes, long max) ->
                new HttpException(AdminResponse.BAD_REQUEST, bytes + " bytes are more than the " + max + " that may be.");
            case StoreError.LeaseNotFound _ -> new HttpException(AdminResponse.NOT_FOUND, "The lease has ended.");
            case StoreError.KeyNotFound _ -> new HttpException(AdminResponse.CONFLICT, "The key is not there any more.");
            case StoreError.Corrupt _ ->
                new HttpException(AdminResponse.UNAVAILABLE, "The nodes' data differ, so nothing may be written.");
            case StoreError.FeatureLevelTooLow _ ->
                new HttpException(
                        AdminResponse.UNAVAILABLE,
                        "Not all nodes know this yet: upgrade all of them, then run meridian upgrade finish.");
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
            case INVALID_TOKEN -> new HttpException(AdminResponse.UNAUTHORIZED, "Your login has ended: log in again.");
            case LOGIN_FAILED ->
                new HttpException(AdminResponse.UNAUTHORIZED, "There is no such user, or the password is another.");
            case LOCKED_OUT ->
                new HttpException(TOO_MANY, "Too many logins from your address failed: wait a minute and try again.");
            case PERMISSION_DENIED -> new HttpException(AdminResponse.FORBIDDEN, "Your roles do not allow this.");
            default -> new HttpException(AdminResponse.BAD_REQUEST, "Refused: " + problem);
        };
    }
}
