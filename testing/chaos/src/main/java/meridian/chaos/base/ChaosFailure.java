package meridian.chaos.base;

/** Failure of a run, or a timeout. The message is self-contained. */
public final class ChaosFailure extends RuntimeException {
    public ChaosFailure(String message) {
        super(message);
    }

    public ChaosFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
