package meridian.edge.guard;

import static meridian.edge.guard.Visitor.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CorsTest {
    private static final String SHOP = "{cors: {origins: ['https://a.org', 'https://*.b.org:8443'], methods: PUT,"
            + " headers: [x-key, content-type], expose: x-count, credentials: true}, allow: 192.0.2.0/24, realm: Shop}";

    private final GuardFixture world = new GuardFixture();

    private static Request preflight(String origin) {
        return CLIENT.request(HttpMethod.OPTIONS, "origin", origin, "access-control-request-method", "PUT");
    }

    private static HttpHeaders completed(Guard guard, String origin, String... response) {
        HttpHeaders headers = new DefaultHttpHeaders();
        for (int i = 0; i < response.length; i += 2) {
            headers.add(response[i], response[i + 1]);
        }
        guard.complete(origin.isEmpty() ? CLIENT.get() : CLIENT.get("origin", origin), headers);
        return headers;
    }

    @Test
    void an_allowed_preflight_succeeds() throws Exception {
        Reply reply = GuardFixture.respond(world.guard(SHOP), preflight("https://a.org"))
                .orElseThrow();
        assertThat(reply.status().code()).isEqualTo(204);
        assertThat(reply.headers().entries().stream().map(Object::toString))
                .containsExactlyInAnyOrder(
                        "access-control-allow-origin=https://a.org",
                        "access-control-allow-credentials=true",
                        "access-control-allow-methods=GET, HEAD, POST, PUT",
                        "access-control-allow-headers=x-key, content-type",
                        "access-control-max-age=600",
                        "vary=origin");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://a.org",
                "https://a.org:8443",
                "https://a.org.evil.org",
                "https://b.org:8443",
                "https://.b.org:8443",
                "https://evil.org/.b.org:8443",
                "https://evil.org:1.b.org:8443",
                "https://a.b.org",
                "null"
            })
    void other_preflights_are_refused(String origin) throws Exception {
        Guard guard = world.guard(SHOP);
        assertThat(GuardFixture.status(guard, preflight(origin))).isEqualTo(403);
        assertThat(completed(guard, origin).entries().stream().map(Object::toString))
                .containsExactly("vary=origin");
    }

    @Test
    void a_response_names_the_allowed_origin() {
        HttpHeaders response = completed(world.guard(SHOP), "https://x.y.b.org:8443", "vary", "accept");
        assertThat(response.get("access-control-allow-origin")).isEqualTo("https://x.y.b.org:8443");
        assertThat(response.get("access-control-allow-credentials")).isEqualTo("true");
        assertThat(response.get("access-control-expose-headers")).isEqualTo("x-count");
        assertThat(response.getAll("vary")).containsExactly("accept", "origin");
    }

    @Test
    void the_origins_headers_stay_unless_overridden() {
        String[] reported = {"access-control-allow-origin", "https://c.org", "access-control-expose-headers", "x-c"};
        assertThat(completed(world.guard(SHOP), "https://a.org", reported).get("access-control-allow-origin"))
                .isEqualTo("https://c.org");
        Guard strict = world.guard("{override: true, cors: {origins: 'https://a.org'}}");
        HttpHeaders response = completed(strict, "https://a.org", reported);
        assertThat(response.getAll("access-control-allow-origin")).containsExactly("https://a.org");
        assertThat(response.contains("access-control-expose-headers")).isFalse();
        assertThat(completed(strict, "", reported).contains("access-control-allow-origin"))
                .isFalse();
    }

    @Test
    void a_wildcard_allows_any_origin() throws Exception {
        Guard guard = world.guard("cors: {origins: '*', headers: '*'}");
        assertThat(completed(guard, "https://a.org").entries().stream().map(Object::toString))
                .containsExactly("access-control-allow-origin=*");
        Request request = preflight("null");
        request.headers().set("access-control-request-headers", "x-any");
        assertThat(GuardFixture.respond(guard, request).orElseThrow().headers().get("access-control-allow-headers"))
                .isEqualTo("x-any");
    }

    @Test
    void a_plain_options_request_is_not_a_preflight() throws Exception {
        assertThat(GuardFixture.status(
                        world.guard(SHOP), CLIENT.request(HttpMethod.OPTIONS, "origin", "https://c.org")))
                .isZero();
    }

    @Test
    void a_denied_client_fails_the_preflight() throws Exception {
        Request request = CLIENT.from("10.0.0.1")
                .request(HttpMethod.OPTIONS, "origin", "https://a.org", "access-control-request-method", "PUT");
        assertThat(GuardFixture.status(world.guard(SHOP), request)).isEqualTo(403);
    }

    @Test
    void origins_that_browsers_never_send_are_refused() {
        assertThatThrownBy(() -> world.guard("cors: {origins: 'https://a.org/'}"))
                .hasMessageContaining("is not an origin");
        assertThatThrownBy(() -> world.guard("cors: {origins: '*', credentials: true}"))
                .hasMessageContaining("name the origins");
    }
}
