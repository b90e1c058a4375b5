package meridian.client;

import org.jspecify.annotations.Nullable;

/**
 * The session has ended, or may have: its lease was not renewed in time, or was revoked. Other clients may now hold
 * whatever it held. Open another session to continue.
 */
public final class SessionLostException extends MeridianException {
    public SessionLostException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public SessionLostException again() {
        return new SessionLostException(text(), this);
    }
}
