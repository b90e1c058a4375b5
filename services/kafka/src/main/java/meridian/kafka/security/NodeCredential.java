package meridian.kafka.security;

import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

/** The SCRAM credential of the brokers' own listeners. With SCRAM, a program that has taken such a port learns no password. */
public final class NodeCredential implements AuthenticateCallbackHandler {
    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;

    private @Nullable ScramCredential credential;

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        String password = String.valueOf(entries.getFirst().getOptions().get("password"));
        try {
            credential = new ScramFormatter(MECHANISM).generateCredential(password, MECHANISM.minIterations());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void handle(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof ScramCredentialCallback request) {
                request.scramCredential(credential);
            }
        }
    }

    @Override
    public void close() {
        // Nothing to release.
    }
}
