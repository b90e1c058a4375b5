package meridian.bench;

/** A fatal benchmark error. The message says what happened and what to do, and is all that the user sees. */
public final class BenchFailure extends RuntimeException {
    public BenchFailure(String message) {
        super(message);
    }

    public BenchFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
