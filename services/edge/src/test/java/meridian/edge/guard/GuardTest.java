package meridian.edge.guard;

import static meridian.edge.guard.Visitor.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import meridian.edge.request.Request;
import meridian.server.config.Description;
import org.junit.jupiter.api.Test;

class GuardTest {
    private final GuardFixture world = new GuardFixture();

    @Test
    void without_rules_requests_pass_unchanged() {
        Guard guard = world.guard("");
        Request request = CLIENT.get("authorization", "Basic YTpi");
        HttpHeaders headers = request.headers().copy();
        assertThat(guard.refuse(request)).isNull();
        assertThat(guard.request(request)).isNull();
        guard.introduce(request, headers);
        guard.complete(request, headers);
        assertThat(headers).isEqualTo(request.headers());
    }

    @Test
    void security_headers_are_added() {
        Guard guard = world.guard("security-headers: true");
        HttpHeaders response = new DefaultHttpHeaders().set("X-Frame-Options", "DENY");
        guard.complete(CLIENT.get(), response);
        assertThat(response.get("x-content-type-options")).isEqualTo("nosniff");
        assertThat(response.get("referrer-policy")).isEqualTo("strict-origin-when-cross-origin");
        assertThat(response.getAll("x-frame-options")).containsExactly("DENY");
        assertThat(response.contains("strict-transport-security")).isFalse();
        guard.complete(CLIENT.overTls().get(), response);
        assertThat(response.get("strict-transport-security")).isEqualTo("max-age=31536000");
    }

    @Test
    void the_origins_security_headers_are_replaced_if_configured() {
        HttpHeaders response = new DefaultHttpHeaders().set("x-frame-options", "ALLOWALL");
        world.guard("{security-headers: true, override: true}").complete(CLIENT.get(), response);
        assertThat(response.getAll("x-frame-options")).containsExactly("SAMEORIGIN");
    }

    @Test
    void a_realm_stays_within_its_quotes() {
        assertThatThrownBy(() -> world.guard("realm: 'a\"b'")).hasMessageContaining("no quotes");
    }

    @Test
    void the_schema_describes_the_settings() {
        assertThat(Description.of(GuardConfig::read, "A guard").toPrettyString())
                .contains("allow-headers", "clients-max", "refresh-min", "max-age");
    }
}
