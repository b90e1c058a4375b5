package meridian.edge.acme;

import java.io.IOException;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.server.CertifiedKey;
import meridian.server.JdkTls;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.connector.HttpConnector;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;

/** Orders one certificate. The gateways answer the challenges from the account's key alone. */
record AcmeOrder(AcmeConfig config, KeyPair account, Disk disk) {
    private static final Duration STEP_MAX = Duration.ofMinutes(1);

    /** Returns the bundle of the new key and its chain. */
    String place() throws AcmeException, GeneralSecurityException, IOException, InterruptedException {
        try (HttpClient http = HttpClient.newBuilder()
                .sslContext(tls())
                .connectTimeout(STEP_MAX)
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build()) {
            Session session = new Session(config.directory(), new GenericAcmeProvider() {
                @Override
                protected HttpConnector createHttpConnector(NetworkSettings settings, HttpClient standard) {
                    return new HttpConnector(settings, http);
                }
            });
            AccountBuilder builder =
                    new AccountBuilder().agreeToTermsOfService().useKeyPair(account);
            config.email().ifPresent(builder::addEmail);
            Order order =
                    builder.create(session).newOrder().domains(config.domains()).create();
            authorize(order.getAuthorizations());
            KeyPair keys = Pem.newKeyPair();
            order.waitUntilReady(STEP_MAX);
            order.execute(keys);
            if (order.waitForCompletion(STEP_MAX) != Status.VALID) {
                throw new AcmeException("the order failed: "
                        + order.getError().map(Problem::toString).orElse("no reason given"));
            }
            return Pem.bundle(keys, order.getCertificate().getCertificateChain());
        }
    }

    private static void authorize(List<Authorization> authorizations) throws AcmeException, InterruptedException {
        Map<String, Http01Challenge> challenges = new LinkedHashMap<>();
        for (Authorization authorization : authorizations) {
            if (authorization.getStatus() != Status.VALID) {
                String domain = authorization.getIdentifier().getDomain();
                Http01Challenge challenge = authorization
                        .findChallenge(Http01Challenge.class)
                        .orElseThrow(() -> new AcmeException("HTTP-01 is not offered for " + domain));
                challenge.trigger();
                challenges.put(domain, challenge);
            }
        }
        for (Map.Entry<String, Http01Challenge> each : challenges.entrySet()) {
            if (each.getValue().waitForCompletion(STEP_MAX) != Status.VALID) {
                throw new AcmeException("the validation of " + each.getKey() + " failed: "
                        + each.getValue().getError().map(Problem::toString).orElse("no reason given"));
            }
        }
    }

    private SSLContext tls() throws GeneralSecurityException, IOException {
        if (config.trust().isEmpty()) {
            return SSLContext.getDefault();
        }
        Bytes pem = Bytes.wrap(disk.read(config.trust().get()));
        return JdkTls.trusting(CertifiedKey.certificates(pem));
    }
}
