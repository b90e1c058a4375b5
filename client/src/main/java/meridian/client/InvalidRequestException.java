package meridian.client;

import org.jspecify.annotations.Nullable;

/**
 * The request is invalid, in itself or in the store's current state. Nothing was applied, and a retry would be refused
 * too.
 */
public final class InvalidRequestException extends MeridianException {
    public InvalidRequestException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public MeridianException again() {
        return new InvalidRequestException(text(), this);
    }
}
