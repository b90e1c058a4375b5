package meridian.postgres.server;

import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** A program, a query or a call to another node has failed. */
public final class PostgresException extends RuntimeException {
    /** The code of the server's error; empty for any other failure. */
    private final String sqlState;

    public PostgresException(String message) {
        super(message);
        this.sqlState = "";
    }

    PostgresException(String message, Throwable cause) {
        this(message, "", cause);
    }

    PostgresException(String message, String sqlState, @Nullable Throwable cause) {
        super(message, cause);
        this.sqlState = sqlState;
    }

    /** Returns whether the server has reported an internal error or a failed read, as it does for a damaged file. */
    public boolean isCorruption() {
        return sqlState.startsWith("XX") || sqlState.startsWith("58");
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
