package meridian.kafka.security;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import meridian.kafka.patch.ClientGuard;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;

/** Checks a SASL PLAIN login, whose password may also be a token. */
public final class PasswordCheck implements AuthenticateCallbackHandler {
    /** The name for a login with a token of any user. SASL does not allow an empty one. */
    public static final String TOKEN_USER = "$token";

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        // It has no settings.
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        String name = "";
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback requested -> name = Objects.requireNonNullElse(requested.getDefaultName(), "");
                case PlainAuthenticateCallback requested ->
                    requested.authenticated(
                            ClientGuard.login(name.equals(TOKEN_USER) ? "" : name, new String(requested.password())));
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {
        // Nothing to release.
    }
}
