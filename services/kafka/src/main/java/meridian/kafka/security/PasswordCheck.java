package meridian.kafka.security;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import meridian.access.Access;
import meridian.access.ApiToken;
import meridian.access.Caller;
import meridian.base.Machine;
import meridian.kafka.patch.ClientGuard;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.jspecify.annotations.Nullable;

/** Checks a login by SASL PLAIN, whose password may also be a token, or by OAUTHBEARER, with a token or a workload's identity token. */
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
                            ClientGuard.login(name.equals(TOKEN_USER) ? "" : name, new String(requested.password()))
                                    .isPresent());
                case OAuthBearerValidatorCallback requested ->
                    ClientGuard.login("", requested.tokenValue())
                            .ifPresentOrElse(
                                    caller -> requested.token(new Bearer(requested.tokenValue(), caller)),
                                    () -> requested.error("invalid_token", null, null));
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {
        // Nothing to release.
    }

    /** Kafka tells the client the expiry, so that it authenticates again before its connection is closed. */
    private record Bearer(String value, Caller caller) implements OAuthBearerToken {
        private static final Duration WITHOUT_EXPIRY = Duration.ofDays(365);

        @Override
        public long lifetimeMs() {
            BrokerContext context = BrokerContext.current();
            Optional<Access.Token> token = caller instanceof Caller.Token(String _, String id)
                    ? context.access().token(id)
                    : Optional.empty();
            // Kafka compares it with the machine's clock, which may differ from the cluster's.
            return Machine.clock().unixMillis()
                    + token.map(found -> found.content().expiresMillis())
                            .filter(millis -> millis != ApiToken.NEVER)
                            .map(millis -> millis - context.unixMillis())
                            .orElse(WITHOUT_EXPIRY.toMillis());
        }

        @Override
        public String principalName() {
            return Caller.nameOf(caller);
        }

        @Override
        public Set<String> scope() {
            return Set.of();
        }

        @Override
        public @Nullable Long startTimeMs() {
            return null;
        }

        @Override
        public String toString() {
            return principalName();
        }
    }
}
