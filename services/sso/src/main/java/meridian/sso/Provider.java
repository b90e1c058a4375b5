package meridian.sso;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPRequestSender;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.http.ReadOnlyHTTPRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import meridian.base.Bytes;
import meridian.base.Environment;
import meridian.base.Rate;
import meridian.base.RateLimiter;
import meridian.server.CertifiedKey;
import meridian.server.HttpCall;
import meridian.server.JdkTls;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** This node's connection to one identity provider. It caches the discovery document and the keys, and keeps them while the provider is down. */
final class Provider implements HTTPRequestSender, AutoCloseable {
    private static final int RESPONSE_BYTES_MAX = 256 << 10;
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);
    private static final Duration KEYS_WAIT_MAX = Duration.ofSeconds(1);

    private final String name;
    private final ProviderSpec spec;
    private final SsoConfig config;
    private final Environment environment;
    private final RateLimiter refreshesOnDemand;
    private final Lock refreshing = new ReentrantLock();

    private @Nullable HttpClient http;
    private volatile @Nullable Metadata metadata;
    private volatile Optional<String> error = Optional.empty();
    private volatile Optional<String> renewalError = Optional.empty();
    private volatile boolean isClientRefused;

    private record Metadata(JsonNode discovery, JWKSet keys, long loadedNanos) {}

    Provider(String name, ProviderSpec spec, SsoConfig config, Environment environment) {
        this.name = name;
        this.spec = spec;
        this.config = config;
        this.environment = environment;
        this.refreshesOnDemand = new RateLimiter(
                new Rate(1, config.keysRefreshMin(), 1), environment.ticker().nanos());
    }

    String name() {
        return name;
    }

    ProviderSpec spec() {
        return spec;
    }

    /** Returns why the last download of the keys has failed, or the last request for tokens. */
    Optional<String> error() {
        return error.or(
                () -> isClientRefused ? Optional.of("The provider refuses client-id or client-secret") : renewalError);
    }

    void reportClientRefused(boolean refused) {
        isClientRefused = refused;
    }

    void reportRenewal(Optional<String> failure) {
        renewalError = failure;
    }

    boolean isChecked() {
        return metadata != null || error.isPresent();
    }

    void refreshIfDue() {
        refreshIf(() -> {
            Metadata known = metadata;
            return known == null
                    || error.isPresent()
                    || environment.ticker().since(known.loadedNanos).compareTo(REFRESH_INTERVAL) > 0;
        });
    }

    /** A login to Kafka occupies a network thread, so only one request at a time waits for a download, and not for long. */
    private void refreshForUnknownKey() {
        if (error.isEmpty() && refreshesOnDemand.allows(environment.ticker().nanos())) {
            Tasks.run(() -> refreshIf(() -> true))
                    .completeOnTimeout(null, KEYS_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private void refreshIf(BooleanSupplier needed) {
        refreshing.lock();
        try {
            if (needed.getAsBoolean()) {
                refresh();
            }
        } finally {
            refreshing.unlock();
        }
    }

    void refresh() {
        try {
            JsonNode discovery = spec.jwks().isEmpty() ? discover() : Json.object();
            JWKSet keys = JWKSet.parse(
                    spec.jwks().isEmpty() ? get(discovery.path("jwks_uri").asText()) : spec.jwks());
            Refusal.unless(!keys.toPublicJWKSet().isEmpty(), REFUSED, "it has no public key");
            metadata = new Metadata(
                    discovery, keys.toPublicJWKSet(), environment.ticker().nanos());
            error = Optional.empty();
            renewalError = Optional.empty();
        } catch (IOException | ParseException | RuntimeException e) {
            error = Optional.of(Tasks.messageOf(e));
        }
    }

    /** Nimbus' own reader requires fields that the documents of Kubernetes and GitHub lack. */
    private JsonNode discover() throws IOException {
        JsonNode discovery =
                Json.read(get(HttpCall.resolve(URI.create(spec.issuer()), "/.well-known/openid-configuration")));
        Refusal.unless(
                discovery.path("issuer").asText().equals(spec.issuer()),
                REFUSED,
                "its discovery document names the issuer " + discovery.path("issuer"));
        return discovery;
    }

    private String get(String url) throws IOException {
        HTTPResponse response = send(new HTTPRequest(HTTPRequest.Method.GET, URI.create(url)));
        Refusal.unless(response.indicatesSuccess(), REFUSED, url + " responds with status " + response.getStatusCode());
        return response.getBody();
    }

    private Metadata metadata() {
        // After a failure only the background job retries.
        if (!isChecked()) {
            refreshIf(() -> !isChecked());
        }
        return Optional.ofNullable(metadata).orElseThrow(() -> Failures.unavailable(name, error.orElse("")));
    }

    /** Returns a URL of the discovery document. */
    Optional<URI> endpoint(String field) {
        return Optional.ofNullable(metadata().discovery.path(field).textValue())
                .map(URI::create)
                .filter(ProviderSpec::isSecure);
    }

    /** Returns a list of the discovery document. */
    List<String> supported(String field) {
        return new Claims(metadata().discovery, false).all(field);
    }

    /** Returns the claims of a valid token. An unknown key may be a new one, so the keys are downloaded again, but not often. */
    Map<String, Object> verify(IdentityToken token, String audience) {
        if (!token.hasKeyIn(metadata().keys)) {
            refreshForUnknownKey();
        }
        if (!token.hasKeyIn(metadata().keys)) {
            // This is no denial, which would end a session whose key is only too new.
            throw new Refusal(
                    UNAVAILABLE,
                    "The identity provider " + name + " has no key with the token's id. If the key is new, try again.");
        }
        return token.verify(metadata().keys, spec.issuer(), audience, environment.clock());
    }

    /** Nimbus' own client has no limit on the size of a response or on the total time. This one also follows no redirect. */
    @Override
    public HTTPResponse send(ReadOnlyHTTPRequest request) throws IOException {
        if (!ProviderSpec.isSecure(request.getURI())) {
            throw new IOException(request.getURI() + " does not use https");
        }
        HttpCall call =
                new HttpCall(request.getMethod().name(), request.getURI().toString(), config.timeout());
        request.getHeaderMap().forEach((header, values) -> call.header(header, values.getFirst()));
        if (request.getBody() != null) {
            call.body(
                    "application/x-www-form-urlencoded",
                    Bytes.utf8(request.getBody()).array());
        }
        try {
            HttpCall.Response received = call.fetch(http(), RESPONSE_BYTES_MAX);
            HTTPResponse response = new HTTPResponse(received.status());
            received.header("Content-Type").ifPresent(type -> response.setHeader("Content-Type", type));
            response.setBody(Bytes.wrap(received.bytes()).toUtf8());
            return response;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was interrupted");
        }
    }

    private synchronized HttpClient http() throws IOException {
        if (http == null) {
            HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
            try {
                if (!spec.authorities().isEmpty()) {
                    builder.sslContext(JdkTls.trusting(CertifiedKey.certificates(Bytes.utf8(spec.authorities()))));
                }
            } catch (GeneralSecurityException e) {
                throw new IOException("authorities: " + e.getMessage(), e);
            }
            http = builder.build();
        }
        return http;
    }

    /** Requests in progress finish, since a lost response may contain the only valid refresh token. */
    @Override
    public synchronized void close() {
        Optional.ofNullable(http).ifPresent(HttpClient::shutdown);
    }
}
