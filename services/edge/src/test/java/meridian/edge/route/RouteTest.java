package meridian.edge.route;

import static meridian.edge.route.Routes.get;
import static meridian.edge.route.Routes.route;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.edge.request.Slashes;
import meridian.edge.request.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteTest {
    private static final int REQUESTS = 10_000;

    @ParameterizedTest
    @CsvSource({
        "/api/*, /v2/{rest}, /api/a/b?c=d, /v2/a/b?c=d",
        "/api/*, /v2/{rest}, /api, /v2/",
        "/api/*, /{rest}, /api/, /",
        "/api/*, /{rest}, /api//host/admin, /host/admin",
        "/users/{id}/{what}, /{what}/of/{id}?fresh, /users/7/posts?c=d, /posts/of/7?fresh",
        "~/(?<area>[a-z]+)-([0-9]+)(/.*)?, /{2}/{area}{3}, /north-7/x, /7/north/x",
        "~/(?<area>[a-z]+)-([0-9]+)(/.*)?, /{2}/{area}{3}, /north-7, /7/north",
        "~/a(.*), /b/{1}, /a.., /",
        "/*, /{host}{path}, /a, /example.org/a"
    })
    void a_rewrite_changes_the_upstream_path(String path, String rewrite, String uri, String expected) {
        Request request = get(uri);
        Route route =
                route("- {match: {path: \"%s\"}, rewrite: \"%s\", service: api}".formatted(path, rewrite), request);
        assertThat(route.uri(request)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "/api/%61%2fb//c, /v2/a%2Fb//c",
        "/api/a/..%2Fb, /v2/b",
        "/api%2Fa%2Fb, /v2/a/b",
        "/..%2Fa, /site/a",
        "/..%5Ca, /site/a",
        "/plain/%61%2fb, /plain/%61%2fb",
        "/%70lain/a%2Fb, /plain/a/b",
        "//plain/a, /plain/a"
    })
    void the_original_slashes_are_forwarded_unless_they_can_lead_out_of_the_route(String uri, String expected) {
        Router router = Routes.router("""
                - {match: {path: /api/*}, rewrite: "/v2/{rest}", service: api}
                - {match: {path: /plain/*}, service: api}
                - {match: {path: /*}, rewrite: "/site/{rest}", service: api}
                """);
        Request request = get(uri);
        request = request.with(Target.of(request.message(), "example.org", Slashes.ORIGINAL));
        Route route = Objects.requireNonNull(router.find(request));

        assertThat(route.uri(request.with(router.targetOn(route, request).orElseThrow())))
                .isEqualTo(expected);
    }

    @Test
    void without_a_rewrite_the_normalized_uri_is_forwarded() {
        Request request = get("/a/./%7eb?c=%7e");
        assertThat(route("- service: api", request).uri(request)).isEqualTo("/a/~b?c=%7e");
    }

    @ParameterizedTest
    @CsvSource({
        "{}, /a?b=c, 307, https://example.org/a?b=c",
        "'{to: \"/new/{rest}\", status: 308}', /old/x/y, 308, /new/x/y",
        "'{to: \"https://other.net/?from={path}\"}', /old/x?b=c, 307, https://other.net/?from=/old/x",
        "'{to: \"/{rest}\"}', /old//evil.net, 307, /evil.net",
        "'{to: \"/{rest}\"}', /old/\\evil.net, 307, /evil.net"
    })
    void a_redirect_has_its_location(String redirect, String uri, int status, String location) {
        Request request = get(uri);
        Route route = route("- {match: {path: [/old/*, /a/*]}, redirect: %s}".formatted(redirect), request);
        Reply reply = ((Action.Respond) route.action(request)).reply();
        assertThat(reply.status().code()).isEqualTo(status);
        assertThat(reply.headers().get("location")).isEqualTo(location);
    }

    @Test
    void a_fixed_response_is_sent_as_configured() {
        Request request = get("/");
        Route route = route("- {answer: {status: 503, type: application/json, text: '{\"later\": true}'}}", request);
        Reply reply = ((Action.Respond) route.action(request)).reply();
        assertThat(reply.status().code()).isEqualTo(503);
        assertThat(reply.headers().get("content-type")).isEqualTo("application/json");
        assertThat(reply.body().toUtf8()).isEqualTo("{\"later\": true}");
    }

    @Test
    void headers_are_removed_set_and_added() {
        Request request = get("/users/7?a=b");
        Route route = route("""
                - match: {path: "/users/{id}"}
                  service: api
                  request-headers:
                    remove: [X-Secret, Content_Length]
                    set: {X-User: "{id}", X-From: "{client} by {scheme} on {listener}", X-Json: '{"a":1}'}
                    add: {Via: "{method} {host}{path}?{query}", X-Copy: "{request-id}"}
                """, request);
        HttpHeaders headers = new DefaultHttpHeaders()
                .add("X-Secret", "a")
                .add("x-user", "forged")
                .add("X_User", "forged")
                .add("x_secret", "a")
                .add("Content_Length", "6")
                .add("Content-Length", "5")
                .add("Via", "b")
                .add("X-Request-Id", "0815");
        route.editRequest(request, headers);
        assertThat(headers.get("X-Secret")).isNull();
        assertThat(headers.getAll("X-User")).containsExactly("7");
        assertThat(headers.names()).as("what an origin may take for them").doesNotContain("X_User", "x_secret");
        assertThat(headers.names()).contains("Content-Length").doesNotContain("Content_Length");
        assertThat(headers.get("X-From")).isEqualTo("10.0.0.7 by http on web");
        assertThat(headers.get("X-Json")).isEqualTo("{\"a\":1}");
        assertThat(headers.getAll("Via")).containsExactly("b", "GET example.org/users/7?a=b");
        assertThat(headers.get("X-Copy")).isEqualTo("0815");
    }

    @Test
    void responses_have_their_own_edits() {
        Request request = get("/", "X-Request-Id", "0815");
        Route route =
                route("- {service: api, response-headers: {set: {X-Id: \"{request-id}\"}, remove: Server}}", request);
        HttpHeaders headers = new DefaultHttpHeaders().add("Server", "old");
        route.editResponse(request, headers);
        assertThat(headers.names()).containsExactly("X-Id");
        assertThat(headers.get("X-Id")).isEqualTo("0815");
    }

    @Test
    void a_split_gives_each_service_its_share() {
        Request request = get("/");
        Route route = route("- {split: [{service: a, weight: 9}, {service: b}, {service: c, weight: 0}]}", request);
        Map<String, Long> counts = counts(_ -> service(route, request));
        assertThat(counts).containsOnlyKeys("a", "b");
        assertThat(counts.get("b")).isBetween(900L, 1_100L);
    }

    @Test
    void a_split_with_a_hash_key_is_sticky() {
        String yaml = "- {split: [{service: a}, {service: b}], hash-by: cookie session}";
        Route route = route(yaml, get("/"));
        Map<String, Long> counts = counts(i -> {
            Request request = get("/", "Cookie", "xsession=1; session=" + i + "; b=c");
            String service = service(route, request);
            assertThat(service(route, request)).isEqualTo(service);
            return service;
        });
        assertThat(counts.get("a")).isBetween(4_800L, 5_200L);
    }

    @ParameterizedTest
    @CsvSource({
        "source, false, true, true",
        "path, true, false, true",
        "header X-User, true, true, false",
        "cookie id, true, true, false"
    })
    void the_hash_uses_the_configured_key(String by, boolean address, boolean path, boolean user) {
        HashBy hashing = HashBy.KIND.parser().apply(by);
        int hash = hashing.of(from("10.0.0.1", "/a", "anna"));
        assertThat(hashing.of(from("10.0.0.2", "/a", "anna")) == hash).isEqualTo(address);
        assertThat(hashing.of(from("10.0.0.1", "/b", "anna")) == hash).isEqualTo(path);
        assertThat(hashing.of(from("10.0.0.1", "/a", "bert")) == hash).isEqualTo(user);
    }

    private static Request from(String address, String path, String user) {
        return Routes.from(address, HttpMethod.GET, "a", path, "X-User", user, "Cookie", "a=b;id=" + user);
    }

    @Test
    void a_part_of_the_requests_is_mirrored() {
        Request request = get("/");
        Route route = route("- {service: a, mirror: {service: b, percent: 10}}", request);
        Map<String, Long> counts = counts(_ -> route.mirror(request).orElse("none"));
        assertThat(counts.get("b")).isBetween(900L, 1_100L);
    }

    @Test
    void route_overrides_can_be_read() {
        RouteConfig config = Routes.read("""
                - {service: a, timeout: 5s, body-max: 1KiB, retries: false}
                """).getFirst();
        assertThat(config.timeout()).hasValue(Duration.ofSeconds(5));
        assertThat(config.bodyMax()).hasValue(1_024L);
        assertThat(config.retries()).isFalse();
    }

    private static String service(Route route, Request request) {
        return ((Action.ToService) route.action(request)).service();
    }

    private static Map<String, Long> counts(Function<Integer, String> choice) {
        return IntStream.range(0, REQUESTS)
                .boxed()
                .collect(Collectors.groupingBy(choice, TreeMap::new, Collectors.counting()));
    }
}
