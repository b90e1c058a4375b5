package meridian.sso;

import static meridian.sso.OidcClient.parameter;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.server.Json;

/**
 * A provider that can misbehave in ways in which a real one cannot; the stage {@code sso} uses a real one.
 * Codes and refresh tokens can be used once.
 */
final class FakeProvider implements AutoCloseable {
    static final RSAKey KEY = generate("first");
    static final RSAKey OTHER_KEY = generate("second");

    /** The claims of each person, by subject. */
    final Map<String, Map<String, Object>> people = new ConcurrentHashMap<>();

    final AtomicInteger keyDownloads = new AtomicInteger();
    final AtomicInteger renewals = new AtomicInteger();
    volatile RSAKey key = KEY;
    volatile boolean down;

    private final HttpServer server;

    /** The query of the authorization request, by code or refresh token. */
    private final Map<String, String> grants = new ConcurrentHashMap<>();

    FakeProvider() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::handle);
        server.start();
    }

    private static RSAKey generate(String id) {
        try {
            return new RSAKeyGenerator(2048).keyID(id).generate();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns valid claims, overridden by the given ones. */
    static Payload claims(String issuer, Map<String, ?> others) {
        Map<String, Object> claims = new HashMap<>(Map.of(
                "iss",
                issuer,
                "aud",
                "meridian",
                "sub",
                "job",
                "exp",
                Machine.clock().unixMillis() / 1000 + 600));
        claims.putAll(others);
        return new Payload(claims);
    }

    static String sign(RSAKey with, String keyId, Payload claims) {
        try {
            JWSObject token = new JWSObject(
                    new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(keyId).build(), claims);
            token.sign(new RSASSASigner(with));
            return token.serialize();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    String token(Map<String, ?> claims) {
        return sign(key, key.getKeyID(), claims(issuer(), claims));
    }

    /** Returns the URL to which the provider sends the browser after the person has logged in. */
    String authorize(String url, String person) {
        String query = URI.create(url).getRawQuery() + "&as=" + person;
        return parameter(query, "redirect_uri") + "?code=" + grant(query) + "&state=" + parameter(query, "state");
    }

    private String grant(String query) {
        String code = Secrets.random(Machine.randomness());
        grants.put(code, query);
        return code;
    }

    private void handle(HttpExchange exchange) throws IOException {
        String form = Bytes.wrap(exchange.getRequestBody().readAllBytes()).toUtf8();
        Map<String, ?> response = switch (down ? "" : exchange.getRequestURI().getPath()) {
            case "/.well-known/openid-configuration" ->
                Map.of(
                        "issuer",
                        issuer(),
                        "jwks_uri",
                        issuer() + "/keys",
                        "authorization_endpoint",
                        issuer() + "/authorize",
                        "token_endpoint",
                        issuer() + "/token",
                        "device_authorization_endpoint",
                        issuer() + "/device");
            case "/keys" -> {
                keyDownloads.incrementAndGet();
                yield new JWKSet(key).toJSONObject();
            }
            case "/device" ->
                Map.of(
                        "device_code",
                        grant("as=anna"),
                        "user_code",
                        "ABCD",
                        "verification_uri",
                        issuer(),
                        "expires_in",
                        60,
                        "interval",
                        1);
            case "/token" -> tokens(form);
            default -> Map.of("error", "temporarily_unavailable");
        };
        byte[] body = Json.encode(response);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(response.containsKey("error") ? 400 : 200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private Map<String, ?> tokens(String form) {
        String query = Objects.requireNonNullElse(
                grants.remove(
                        parameter(form, "code") + parameter(form, "device_code") + parameter(form, "refresh_token")),
                "");
        Map<String, Object> person = people.get(parameter(query, "as"));
        if (person == null || !parameter(form, "redirect_uri").equals(parameter(query, "redirect_uri"))) {
            return Map.of("error", "invalid_grant");
        }
        renewals.addAndGet(form.contains("refresh_token") ? 1 : 0);
        Map<String, Object> claims = new HashMap<>(
                Map.of("aud", "client", "sub", parameter(query, "as"), "nonce", parameter(query, "nonce")));
        claims.putAll(person);
        return Map.of(
                "access_token",
                "unused",
                "token_type",
                "Bearer",
                "id_token",
                token(claims),
                "refresh_token",
                grant("as=" + parameter(query, "as")));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
