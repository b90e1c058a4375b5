package meridian.client;

import org.jspecify.annotations.Nullable;

/**
 * Nothing was applied, for a transient reason: no node was reachable, there is no leader, or a node is overloaded. A
 * later retry may help; the client has already retried until its timeout.
 */
public final class NotAppliedException extends MeridianException {
    public NotAppliedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public MeridianException again() {
        return new NotAppliedException(text(), this);
    }
}
