package meridian.edge.guard;

import static meridian.edge.guard.Visitor.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.testkit.SimulatedClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JwtTest {
    private static final long NOW = SimulatedClock.START_UNIX_MILLIS / 1_000;
    private static final String HOLDS = "{\"sub\": \"eve\", \"exp\": " + (NOW + 60) + "}";
    private static final Issuer RSA = Issuer.rsa("r");
    private static final Issuer P256 = Issuer.curve("p", "secp256r1");
    private static final Issuer P384 = Issuer.curve("q", "secp384r1");
    private static final Issuer EDWARDS = Issuer.edwards("e");

    private final GuardFixture world = new GuardFixture();
    private final List<AutoCloseable> open = new ArrayList<>();

    @BeforeEach
    void write_keys() {
        world.write("keys.json", Issuer.set(RSA, P256, P384, EDWARDS));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    private Guard guard(String more) {
        return guardWith("keys: keys.json" + more);
    }

    private Guard guardWith(String jwt) {
        Guard guard = world.guard("{realm: Shop, jwt: {" + jwt + "}}");
        open.add(guard);
        return guard;
    }

    private static Request with(String token) {
        return CLIENT.get("authorization", "Bearer " + token);
    }

    private static String problem(Guard guard, String token) throws Exception {
        return GuardFixture.respond(guard, with(token))
                .map(reply ->
                        reply.status().code() + " " + reply.body().toUtf8().strip())
                .orElse("");
    }

    private static Issuer issuer(String algorithm) {
        return switch (algorithm) {
            case "ES256" -> P256;
            case "ES384" -> P384;
            case "EdDSA" -> EDWARDS;
            default -> RSA;
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS256", "RS384", "RS512", "PS256", "ES256", "ES384", "EdDSA"})
    void a_signed_token_is_accepted(String algorithm) throws Exception {
        Guard guard = guard("");
        String token = issuer(algorithm).token(algorithm, HOLDS);
        assertThat(problem(guard, token)).isEmpty();
        assertThat(guard.request(with(token))).as("it is remembered").isNull();
        String other = Issuer.text(HOLDS.replace("eve", "bob"));
        String forged = token.substring(0, token.indexOf('.') + 1) + other + token.substring(token.lastIndexOf('.'));
        assertThat(problem(guard, forged)).isEqualTo("401 The token's signature is wrong.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "None", "", "HS512", "RSA1_5", "dir"})
    void an_unsigned_token_is_refused(String algorithm) throws Exception {
        String unsigned = Issuer.text("{\"alg\": \"" + algorithm + "\"}") + "." + Issuer.text(HOLDS) + ".";
        assertThat(problem(guard(""), unsigned)).isEqualTo("401 The token cannot be read.");
    }

    @Test
    void a_public_key_cannot_be_used_as_an_hmac_secret() throws Exception {
        for (byte[] known :
                List.of(RSA.keys().getPublic().getEncoded(), RSA.key().getBytes(StandardCharsets.UTF_8))) {
            assertThat(problem(guard(""), hmac("{\"alg\": \"HS256\", \"kid\": \"r\"}", known)))
                    .isEqualTo("401 The token was signed with a key that is not known here.");
            assertThat(problem(guard(""), hmac("{\"alg\": \"RS256\", \"kid\": \"r\"}", known)))
                    .isEqualTo("401 The token's signature is wrong.");
        }
    }

    private static String hmac(String header, byte[] secret) throws GeneralSecurityException {
        String signed = Issuer.text(header) + "." + Issuer.text(HOLDS);
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret, "HmacSHA256"));
        return signed + "." + Issuer.text(mac.doFinal(signed.getBytes(StandardCharsets.US_ASCII)));
    }

    @Test
    void a_key_embedded_in_the_token_is_not_trusted() throws Exception {
        Issuer attacker = Issuer.rsa("r");
        String header = "{\"alg\": \"RS256\", \"kid\": \"r\", \"jwk\": " + attacker.key() + "}";
        assertThat(problem(guard(""), attacker.token(header, "RS256", HOLDS)))
                .isEqualTo("401 The token's signature is wrong.");
    }

    @Test
    void an_empty_ecdsa_signature_is_refused() throws Exception {
        String zeros = Issuer.text(new byte[64]);
        String token = P256.token("ES256", HOLDS);
        assertThat(problem(guard(""), token.substring(0, token.lastIndexOf('.') + 1) + zeros))
                .isEqualTo("401 The token's signature is wrong.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"alg\": \"RS256\", \"crit\": [\"exp\"]}",
                "{\"alg\": \"RS256\", \"alg\": \"RS256\"}",
                "{\"alg\": \"RS256\"} {}",
                "[]",
                "null"
            })
    void ambiguous_tokens_are_refused(String header) throws Exception {
        assertThat(problem(guard(""), RSA.token(header, "RS256", HOLDS))).isEqualTo("401 The token cannot be read.");
    }

    @Test
    void malformed_tokens_are_refused() throws Exception {
        String token = RSA.token("RS256", HOLDS);
        for (String wrong : List.of("", "a", "a.b.c", "..", token + ".a", token + "=", token.replace('.', ' '))) {
            assertThat(problem(guard(""), wrong)).startsWith("401");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"exp": 31, "iss": "us", "aud": "shop"}              |
                    {"exp": -29, "iss": "us", "aud": ["a", "shop"]}      |
                    {"exp": -30, "iss": "us", "aud": "shop"}             | 401 The token has expired.
                    {"iss": "us", "aud": "shop"}                         | 401 The token has no expiry.
                    {"exp": "never", "iss": "us", "aud": "shop"}         | 401 The token has no expiry.
                    {"exp": 60, "nbf": 30, "iss": "us", "aud": "shop"}   |
                    {"exp": 60, "nbf": 31, "iss": "us", "aud": "shop"}   | 401 The token is not valid yet.
                    {"exp": 60, "nbf": "now", "iss": "us", "aud": "shop"}| 401 The token is not valid yet.
                    {"exp": 60, "aud": "shop"}                           | 401 The token's issuer is not trusted.
                    {"exp": 60, "iss": "they", "aud": "shop"}            | 401 The token's issuer is not trusted.
                    {"exp": 60, "iss": "us"}                             | 401 The token is for another service.
                    {"exp": 60, "iss": "us", "aud": "shop2"}             | 401 The token is for another service.
                    """)
    void validity_period_issuer_and_audience_are_checked(String claims, String expected) throws Exception {
        Guard guard = guard(", issuers: us, audiences: shop");
        assertThat(problem(guard, RSA.token("RS256", fromNow(claims)))).isEqualTo(expected == null ? "" : expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"exp\": 1e30}",
                "{\"exp\": 1e999}",
                "{\"exp\": 4e9, \"nbf\": 1e30}",
                "{\"exp\": 4e9, \"nbf\": -1e30}",
                "{\"exp\": 4e9, \"iat\": 1e30}"
            })
    void a_time_that_is_out_of_range_is_refused(String claims) throws Exception {
        assertThat(problem(guard(""), RSA.token("RS256", claims)))
                .isEqualTo("401 The token has a time that is out of range.");
    }

    /** Times in the claims count from now. */
    private static String fromNow(String claims) {
        return Pattern.compile("(\"(?:exp|nbf)\": )(-?\\d+)")
                .matcher(claims)
                .replaceAll(time -> time.group(1) + (NOW + Long.parseLong(time.group(2))));
    }

    @Test
    void a_cached_token_expires_too() throws Exception {
        Guard guard = guard("");
        String token = RSA.token("RS256", HOLDS);
        assertThat(problem(guard, token)).isEmpty();
        world.ticker.advance(Duration.ofSeconds(90));
        Request later = CLIENT.at(world.ticker.nanos()).get("authorization", "bearer " + token);
        assertThat(GuardFixture.status(guard, later)).isEqualTo(401);
    }

    @Test
    void a_token_without_a_required_claim_is_forbidden() throws Exception {
        Guard guard = guard(", claims: [{name: scope, values: [write, admin]}, {name: sub}]");
        String end = "\", \"sub\": \"eve\", \"exp\": " + (NOW + 60) + "}";
        assertThat(problem(guard, RSA.token("RS256", "{\"scope\": \"read write" + end)))
                .isEmpty();
        Reply reply = GuardFixture.respond(guard, with(RSA.token("RS256", "{\"scope\": \"read writer" + end)))
                .orElseThrow();
        assertThat(reply.status().code()).isEqualTo(403);
        assertThat(reply.headers().get("www-authenticate"))
                .isEqualTo("Bearer realm=\"Shop\", error=\"insufficient_scope\"");
    }

    @Test
    void claims_are_passed_to_the_origin_and_cannot_be_spoofed() throws Exception {
        Guard guard = guard(", forward: false, headers: [{claim: sub, header: x-user}, {claim: roles, header: x-roles},"
                + " {claim: mail, header: x-mail}]");
        String token = RSA.token(
                "RS256", "{\"sub\": \"eve\\r\\n \", \"roles\": [\"a\", \"b,c\"], \"exp\": " + (NOW + 60) + "}");
        Request request =
                CLIENT.get("authorization", "Bearer " + token, "X-Mail", "root@example.org", "x-user", "root");
        assertThat(GuardFixture.status(guard, request)).isZero();
        HttpHeaders toOrigin = request.headers().copy();
        guard.introduce(request, toOrigin);
        assertThat(toOrigin.entries().stream().map(Object::toString))
                .containsExactlyInAnyOrder("x-user=eve%0D%0A%20", "x-roles=a,b%2Cc");
    }

    @Test
    void the_origin_gets_the_verified_token() throws Exception {
        Guard guard = guard("");
        String token = "Bearer " + RSA.token("RS256", HOLDS);
        Request request = CLIENT.get("authorization", token, "authorization", "Bearer other");
        assertThat(GuardFixture.status(guard, request)).isZero();
        HttpHeaders toOrigin = request.headers().copy();
        guard.introduce(request, toOrigin);
        assertThat(toOrigin.getAll("authorization")).containsExactly(token);
    }

    /** Publishes keys, and counts the requests. */
    private final class Publisher implements AutoCloseable {
        final AtomicReference<String> set = new AtomicReference<>("");
        final AtomicInteger requested = new AtomicInteger();
        final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

        Publisher(String first) throws IOException {
            set.set(first);
            server.createContext("/keys", exchange -> {
                requested.incrementAndGet();
                byte[] body = set.get().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(body.length == 0 ? 500 : 200, body.length == 0 ? -1 : body.length);
                try (OutputStream out = exchange.getResponseBody()) {
                    out.write(body);
                }
            });
            server.start();
            open.add(this);
        }

        String address() {
            return "http://127.0.0.1:" + server.getAddress().getPort() + "/keys";
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }

    @Test
    void an_unknown_key_triggers_a_rate_limited_reload() throws Exception {
        Publisher publisher = new Publisher(Issuer.set(RSA));
        Guard guard = guardWith("keys: '" + publisher.address() + "', refresh-min: 30s");
        assertThat(problem(guard, RSA.token("RS256", HOLDS))).isEmpty();
        publisher.set.set(Issuer.set(P256));
        String next = P256.token("ES256", HOLDS);
        assertThat(problem(guard, next)).isEqualTo("401 The token was signed with a key that is not known here.");
        assertThat(publisher.requested).hasValue(1);
        world.ticker.advance(Duration.ofSeconds(30));
        assertThat(problem(guard, next)).isEmpty();
        assertThat(publisher.requested).hasValue(2);
        assertThat(problem(guard, RSA.token("RS256", HOLDS)))
                .as("a key that was withdrawn, though its token was remembered")
                .isEqualTo("401 The token was signed with a key that is not known here.");
        assertThat(publisher.requested).hasValue(2);
    }

    @Test
    void without_keys_tokens_are_not_reported_as_invalid() throws Exception {
        Publisher publisher = new Publisher("");
        Guard guard = guardWith("keys: '" + publisher.address() + "'");
        assertThat(problem(guard, RSA.token("RS256", HOLDS))).startsWith("503 Tokens cannot be checked at the moment");
        publisher.set.set(Issuer.set(RSA));
        world.ticker.advance(Duration.ofSeconds(30));
        assertThat(problem(guard, RSA.token("RS256", HOLDS))).isEmpty();
    }

    @Test
    void a_key_set_that_is_too_long_is_not_read() throws Exception {
        Publisher publisher = new Publisher(Issuer.set(RSA));
        Guard guard = guardWith("keys-max: 100B, keys: '" + publisher.address() + "'");
        assertThat(problem(guard, RSA.token("RS256", HOLDS))).startsWith("503");
    }

    @Test
    void keys_are_not_fetched_over_an_insecure_connection() {
        assertThatThrownBy(() -> guardWith("keys: 'http://login.example.org/keys'"))
                .hasMessageContaining("write https instead of http");
    }

    @Test
    void passwords_and_tokens_can_both_be_accepted() throws Exception {
        world.write("users", "");
        Guard guard = world.guard("{jwt: {keys: keys.json}, basic: {users: users}}");
        open.add(guard);
        assertThat(GuardFixture.respond(guard, CLIENT.get())
                        .orElseThrow()
                        .headers()
                        .getAll("www-authenticate"))
                .containsExactly("Basic realm=\"Meridian\", charset=\"UTF-8\"", "Bearer realm=\"Meridian\"");
        assertThat(problem(guard, RSA.token("RS256", HOLDS))).isEmpty();
    }
}
