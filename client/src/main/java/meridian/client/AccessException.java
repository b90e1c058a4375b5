package meridian.client;

import org.jspecify.annotations.Nullable;

/** Permission denied, or the login failed. Nothing was applied. */
public final class AccessException extends MeridianException {
    public AccessException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public MeridianException again() {
        return new AccessException(text(), this);
    }
}
