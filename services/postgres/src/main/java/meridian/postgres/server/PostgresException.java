package meridian.postgres.server;

import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** A program, a query or a call to another node has failed. */
public final class PostgresException extends RuntimeException {
    public PostgresException(String message) {
        super(message);
    }

    PostgresException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Keeps the thread's interrupt status. */
    public static <T> T await(Future<T> future) {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PostgresException("interrupted", e);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new PostgresException(Objects.requireNonNullElse(cause.getMessage(), cause.toString()), e);
        }
    }
}
