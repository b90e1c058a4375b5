package meridian.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.nimbusds.jose.jwk.JWKSet;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.base.Environment;
import meridian.server.Refusal;
import meridian.testkit.Await;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ProviderTest {
    @AutoClose
    private final FakeProvider fake = new FakeProvider();

    ProviderTest() throws IOException {}

    private Provider open(String more) {
        ProviderSpec spec = IdentityTest.parse("{issuer: '" + fake.issuer()
                + "', audience: meridian, rules: [{claims: {sub: job}, roles: root}]" + more + "}");
        return new Provider(
                "company",
                spec,
                new SsoConfig(1, 1, 1, 1, Duration.ofMinutes(1), Duration.ofHours(1)),
                Environment.ofMachine());
    }

    private static Map<String, Object> verify(Provider provider, String token) {
        return provider.verify(IdentityToken.parse(token), "meridian");
    }

    @Test
    void a_rotated_key_is_picked_up_and_the_old_one_is_refused() {
        try (Provider provider = open("")) {
            String old = fake.token(Map.of());
            assertThat(verify(provider, old)).containsKey("sub");
            fake.key = FakeProvider.OTHER_KEY;
            // A request waits only briefly for the download.
            Await.until(
                    "the new key is accepted",
                    () -> catchThrowable(() -> verify(provider, fake.token(Map.of()))) == null);
            assertThatThrownBy(() -> verify(provider, old)).hasMessageContaining("has no key");
        }
    }

    @Test
    void unknown_key_ids_cause_one_download() {
        try (Provider provider = open("")) {
            provider.refresh();
            IntStream.range(0, 50)
                    .forEach(id -> assertThatThrownBy(() -> verify(
                                    provider,
                                    FakeProvider.sign(
                                            FakeProvider.KEY,
                                            "key" + id,
                                            FakeProvider.claims(fake.issuer(), Map.of()))))
                            .isInstanceOf(Refusal.class));
            Await.await(2, fake.keyDownloads::get);
        }
    }

    @Test
    void the_keys_are_kept_while_the_provider_is_down() {
        try (Provider provider = open("")) {
            provider.refresh();
            fake.down = true;
            provider.refresh();
            assertThat(provider.error()).isPresent();
            assertThat(verify(provider, fake.token(Map.of()))).containsKey("sub");
        }
    }

    @Test
    void keys_in_the_settings_need_no_download() {
        fake.down = true;
        try (Provider provider = open(", jwks: '" + new JWKSet(FakeProvider.KEY) + "'")) {
            assertThat(verify(provider, fake.token(Map.of()))).containsKey("sub");
        }
    }
}
