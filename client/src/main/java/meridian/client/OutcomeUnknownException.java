package meridian.client;

import org.jspecify.annotations.Nullable;

/**
 * The outcome is unknown: the request was in flight when the connection broke or the call timed out. The client does
 * not resend such a request. Read first, and then decide.
 */
public final class OutcomeUnknownException extends MeridianException {
    public OutcomeUnknownException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public MeridianException again() {
        return new OutcomeUnknownException(text(), this);
    }
}
