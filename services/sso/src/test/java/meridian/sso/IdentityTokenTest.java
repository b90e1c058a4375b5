package meridian.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.Base64URL;
import java.util.Collections;
import java.util.Map;
import meridian.base.Machine;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityTokenTest {
    private static final String ISSUER = "https://id.example.org";
    private static final Payload VALID = FakeProvider.claims(ISSUER, Map.of());

    static Map<String, Object> verify(String token) {
        return IdentityToken.parse(token)
                .verify(new JWKSet(FakeProvider.KEY).toPublicJWKSet(), ISSUER, "meridian", Machine.clock());
    }

    private static String with(String claim, @Nullable Object value) {
        return FakeProvider.sign(
                FakeProvider.KEY, "first", FakeProvider.claims(ISSUER, Collections.singletonMap(claim, value)));
    }

    private static void assertRefused(String token, String reason) {
        assertThatThrownBy(() -> verify(token)).isInstanceOf(Refusal.class).hasMessageContaining(reason);
    }

    @Test
    void a_valid_token_gives_its_claims() {
        assertThat(verify(with("ref", "main"))).containsEntry("ref", "main");
    }

    @Test
    void a_wrong_issuer_is_refused() {
        assertRefused(with("iss", ISSUER + ".evil"), "iss");
    }

    @Test
    void a_wrong_audience_is_refused() {
        assertRefused(with("aud", "other"), "aud");
    }

    @Test
    void an_expired_token_is_refused() {
        assertRefused(with("exp", Machine.clock().unixMillis() / 1000 - 61), "Expired");
    }

    @Test
    void a_token_without_an_expiry_is_refused() {
        assertRefused(with("exp", null), "exp");
    }

    @Test
    void a_token_that_is_not_valid_yet_is_refused() {
        assertRefused(with("nbf", Machine.clock().unixMillis() / 1000 + 500), "before use");
    }

    /** As a number of milliseconds, each of these times overflows. */
    @ParameterizedTest
    @CsvSource({"nbf, 1e30", "nbf, 1e16", "nbf, -1e30", "exp, 1e30", "exp, -1e16", "iat, 1e30"})
    void a_time_that_is_out_of_range_is_refused(String claim, double seconds) {
        assertRefused(with(claim, seconds), "out of range");
    }

    @Test
    void the_signature_of_another_key_is_refused() {
        assertRefused(FakeProvider.sign(FakeProvider.OTHER_KEY, "first", VALID), "Invalid signature");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "None", "NONE"})
    void the_algorithm_none_is_refused(String spelling) {
        String unsigned = Base64URL.encode("{\"alg\":\"" + spelling + "\"}") + "." + VALID.toBase64URL() + ".";
        assertRefused(unsigned, "not a signed JWT");
        assertRefused(unsigned + "AAAA", "The identity token is");
    }

    @Test
    void the_public_key_as_a_secret_of_hmac_is_refused() throws JOSEException {
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("first").build(), VALID);
        token.sign(new MACSigner(FakeProvider.KEY.toPublicKey().getEncoded()));
        assertRefused(token.serialize(), "Another algorithm expected");
    }

    @Test
    void deeply_nested_claims_are_refused() {
        assertRefused(
                FakeProvider.sign(FakeProvider.KEY, "first", new Payload("{\"a\":" + "[".repeat(20_000))),
                "not a signed JWT");
    }

    @Test
    void the_token_of_another_client_is_not_a_persons_although_its_audience_is_their_client() {
        ProviderSpec people = IdentityTest.parse(
                "{issuer: '" + ISSUER + "', client-id: meridian, rules: [{claims: {sub: a}, roles: a}]}");

        assertThat(IdentityToken.parse(with("azp", "worker")).isForPeopleOf(people))
                .isFalse();
        assertThat(IdentityToken.parse(with("azp", "meridian")).isForPeopleOf(people))
                .isTrue();
        assertThat(IdentityToken.parse(with("azp", null)).isForPeopleOf(people)).isTrue();
    }
}
