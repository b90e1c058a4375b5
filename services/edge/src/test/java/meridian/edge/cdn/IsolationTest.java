package meridian.edge.cdn;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import meridian.edge.GatewayConfig;
import meridian.server.config.ConfigFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Cache poisoning and cache deception: a stored response reaches only clients who may see it. */
class IsolationTest extends WithCachingGateway {
    /** From passlib's documentation: of "password". */
    private static final String HASH =
            "$pbkdf2-sha256$6400$.6UI/S.nXIk8jcbdHx3Fhg$98jZicV16ODfEsEZeYPGHU3kbrUrvUEXOPimVSQDD44";

    private static final String BASIC = "Authorization: Basic "
            + Base64.getEncoder().encodeToString("anna:password".getBytes(StandardCharsets.UTF_8));

    /** A response to the first request must not be served for the second. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /a                   | Host: evil
            /a                   | Host: site:1337
            /a                   | Host: SITE
            /a                   | Host: site.
            http://evil/a        | X: y
            /a?x                 | X: y
            /a?                  | X: y
            /a;x                 | X: y
            /A                   | X: y
            /a/                  | X: y
            /a%3Fx               | X: y
            /a%23x               | X: y
            /a                   | X-Original-URL: /admin
            /a                   | X-Rewrite-URL: /admin
            /a                   | X_Original_URL: /admin
            /a                   | X-HTTP-Method-Override: DELETE
            /a                   | X-Forwarded-Scheme: http
            /a                   | X-Forwarded-Port: 1
            /a                   | X-Forwarded-Prefix: /evil
            /a                   | X-Forwarded-Protocol: ssl
            /a                   | SCRIPT_NAME: /evil
            /a                   | X-Host: evil
            /private/..%2Fa      | X: y
            //a                  | X: y
            /%61                 | X: y
            /a                   | Authorization: Bearer mine
            /a                   | If-Match: "x"
            """)
    void a_request_that_the_origin_could_treat_differently_has_another_key(String uri, String header) {
        start();
        origin.respondWith(FRESH);
        assertThat(client.get(uri, header).text()).isEqualTo("v1");
        assertThat(client.get("/a").text()).isEqualTo("v2");
    }

    /** These share the key of {@code /a}, so the origin must see no difference. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /private/../a        | X: y
            /a?utm_source=x;cb=y | X: y
            http://site/a        | Host: evil
            /a                   | X-Forwarded-Host: evil
            /a                   | X_Forwarded_Host: evil
            /a                   | X-Forwarded-Proto: https
            /a                   | Forwarded: host=evil
            /a                   | X-Real-IP: 6.6.6.6
            /a                   | X_Real_IP: 6.6.6.6
            /a                   | Range: bytes=0-0
            /a                   | Range: bytes=cow
            /a                   | Accept-Encoding: br
            /a                   | If-None-Match: *
            /a                   | If-Modified-Since: Tue, 01 Jan 2999 00:00:00 GMT
            /a                   | Connection: Host
            """)
    void what_is_not_in_the_key_does_not_reach_the_origin(String uri, String header) {
        start("{key: {ignore-parameters: [utm_*]}}");
        origin.respondWith(FRESH);
        client.get(uri, header);
        assertThat(client.get("/a").text()).isEqualTo("v1");
        assertThat(origin.last().line()).isEqualTo("GET /a HTTP/1.1");
        assertThat(origin.last().headers())
                .containsOnlyKeys(Stream.concat(
                                Stream.of(
                                        "host",
                                        "x-forwarded-for",
                                        "x-forwarded-host",
                                        "x-forwarded-proto",
                                        "x-request-id",
                                        "surrogate-capability"),
                                header.equals("X: y") ? Stream.of("x") : Stream.empty())
                        .toList())
                .containsEntry("host", "site")
                .containsEntry("x-forwarded-host", "site")
                .containsEntry("x-forwarded-proto", "http");
    }

    @Test
    void a_header_that_selects_the_variant_also_counts_with_underscores() {
        start("{key: {headers: [X-Country]}}");
        origin.respondWith(FRESH);
        client.get("/", "X_Country: evil");
        assertThat(client.get("/").text()).isEqualTo("v2");
    }

    @Test
    void accept_encoding_with_an_underscore_does_not_get_an_encoded_response_stored() {
        start();
        origin.script((request, out) -> out.send(
                200,
                "text",
                FRESH,
                "Vary: Accept-Encoding",
                request.has("accept_encoding") ? "Content-Encoding: br" : "X: y"));
        client.get("/", "Accept_Encoding: br");
        assertThat(client.get("/").headers()).doesNotContainKey("content-encoding");
    }

    @Test
    void a_get_with_a_body_bypasses_the_cache() {
        start();
        origin.respondWith(FRESH);
        assertThat(client.send("GET", "/", "callback=evil").cacheStatus())
                .isEqualTo("meridian; fwd=bypass; detail=request");
        assertThat(client.get("/").text()).isEqualTo("v2");
    }

    @Test
    void the_scheme_and_host_of_a_trusted_proxy_are_in_the_key() {
        startWith(ConfigFile.read("""
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {origin: {endpoints: ["%s"]}}
                routes: [{service: origin, cache: true}]
                provenance: {trusted: 127.0.0.0/8}
                """.formatted(origin.address()), folder, GatewayConfig::read));
        origin.respondWith(FRESH);
        assertThat(Stream.of(
                                "X-Forwarded-Proto: https",
                                "X-Forwarded-Proto: http",
                                "X-Forwarded-Host: a",
                                "X-Forwarded-Host: b")
                        .map(header -> client.get("/", "X-Forwarded-For: 10.0.0.1", header)
                                .text()))
                .containsExactly("v1", "v2", "v3", "v4");
    }

    /** An attacker makes a victim request a personal page under a name that looks static. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {ttl: 1h}         | X: y
            {default-ttl: 1h} | X: y
            {ttl: 1h}         | Cache-Control: max-age=0, must-revalidate
            true              | Last-Modified: Mon, 01 Jan 2001 00:00:00 GMT
            true              | ETag: "the-same-for-all"
            {default-ttl: 1h} | Cache-Control: public
            {ttl: 1h}         | Cache-Control: public, max-age=0
            """)
    void a_response_to_cookies_is_stored_only_if_the_origin_states_a_lifetime(String policy, String header) {
        start(policy);
        origin.script(
                (request, out) -> out.send(request.has("if-none-match") ? 304 : 200, request.header("cookie"), header));
        assertThat(client.get("/account/x.css", "Cookie: victim").cacheStatus()).endsWith("detail=cookie");
        assertThat(client.get("/account/x.css").text()).isEmpty();
        assertThat(client.get("/account/x.css", "Cookie: other").text()).isEqualTo("other");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "x-api-key",
                "apikey",
                "x-auth-token",
                "private-token",
                "ocp-apim-subscription-key",
                "x-session-id"
            })
    void a_response_to_an_api_key_is_not_shared(String name) {
        start("{default-ttl: 1h}");
        origin.script((request, out) -> out.send(200, request.header(name)));
        client.get("/", name + ": victim");
        assertThat(client.get("/", name + ": other").text()).isEqualTo("other");
        assertThat(client.get("/").text()).isEmpty();
    }

    @Test
    void an_api_key_in_the_cache_key_has_its_own_response() {
        start("{default-ttl: 1h, key: {headers: X-Api-Key}}");
        origin.respondWith();
        assertThat(Stream.of("a", "b", "a")
                        .map(key -> client.get("/", "X-Api-Key: " + key).text()))
                .containsExactly("v1", "v2", "v1");
    }

    @Test
    void stripped_cookies_do_not_reach_the_origin() {
        start("{ttl: 1h, strip-cookies: true}");
        origin.respondWith();
        client.get("/", "Cookie: a");
        assertThat(origin.last().has("cookie")).isFalse();
        assertThat(client.get("/", "Cookie: b").isHit()).isTrue();
    }

    @Test
    void a_cookie_that_a_validation_sets_is_not_stored() {
        start();
        origin.respondWith(FRESH, "ETag: \"a\"");
        client.get("/");
        advance(61);
        origin.script((_, out) -> out.head(304, FRESH, "Set-Cookie: session=first"));
        assertThat(client.get("/").header("set-cookie")).isEqualTo("session=first");
        origin.respondWith(FRESH);
        assertThat(client.get("/").headers()).doesNotContainKey("set-cookie");
    }

    @Test
    void vary_sees_no_header_that_the_connection_header_removes() {
        start();
        origin.script((request, out) -> out.send(200, request.header("x-tenant"), FRESH, "Vary: X-Tenant"));
        client.get("/", "X-Tenant: a", "Connection: X-Tenant");
        assertThat(client.get("/", "X-Tenant: a").text()).isEqualTo("a");
    }

    private void startGuarded() throws IOException {
        Files.writeString(folder.resolve("users"), "anna:" + HASH + "\nbob:" + HASH + "\n");
        startWith(config("""
                [{match: {path: /members/*}, service: origin, cache: true, guard: {basic: {users: users, user-header: X-User}}},
                 {match: {path: /office/*}, service: origin, cache: true, guard: {allow-headers: [{name: X-Office, exact: "yes"}]}},
                 {match: {path: /public/*}, service: origin, cache: true, rewrite: /members/a}]
                """, ""));
    }

    @Test
    void guards_run_before_the_cache() throws IOException {
        startGuarded();
        origin.respondWith("Cache-Control: public, max-age=60");
        client.get("/members/a", BASIC);
        client.get("/office/a", "X-Office: yes");
        assertThat(client.get("/members/a", BASIC).isHit()).isTrue();
        assertThat(client.get("/members/a").status()).isEqualTo(401);
        assertThat(client.get("/public/../members/a").status()).isEqualTo(401);
        assertThat(client.get("/office/a").status()).isEqualTo(403);
        assertThat(client.get("/public/a").isHit()).isFalse();
    }

    @Test
    void a_login_counts_although_the_guard_removes_it() throws IOException {
        startGuarded();
        origin.respondWith(FRESH);
        assertThat(client.get("/members/a", BASIC).cacheStatus()).endsWith("detail=authorization");
        assertThat(origin.last().has("authorization")).isFalse();
    }

    @Test
    void vary_sees_the_user_that_the_guard_verified() throws IOException {
        startGuarded();
        origin.script((request, out) ->
                out.send(200, request.header("x-user"), "Cache-Control: public, max-age=60", "Vary: X-User"));
        assertThat(client.get("/members/a", BASIC).text()).isEqualTo("anna");
        String bob = "Authorization: Basic "
                + Base64.getEncoder().encodeToString("bob:password".getBytes(StandardCharsets.UTF_8));
        assertThat(client.get("/members/a", bob, "X-User: anna").text()).isEqualTo("bob");
    }

    @Test
    void routes_that_match_the_same_url_do_not_share_responses() {
        startWith(config(
                "[{match: {headers: {X-Beta: '*'}}, service: origin, cache: true}, {service: origin, cache: true}]",
                ""));
        origin.respondWith(FRESH);
        client.get("/", "X-Beta: 1");
        assertThat(client.get("/").text()).isEqualTo("v2");
    }

    @Test
    void headers_that_the_gateway_adds_for_one_client_are_not_stored() {
        startWith(config(
                "[{service: origin, cache: true, guard: {cors: {origins: ['https://a.example', 'https://b.example']}}}]",
                ""));
        origin.respondWith(FRESH);
        client.get("/", "Origin: https://a.example");
        Message hit = client.get("/", "Origin: https://b.example");
        assertThat(hit.isHit()).isTrue();
        assertThat(hit.header("access-control-allow-origin")).isEqualTo("https://b.example");
    }

    @Test
    void an_encoded_response_is_not_served_to_a_client_that_cannot_decode_it() {
        start();
        origin.respondWith("Cache-Control: no-store");
        client.get("/");
        // This origin forgets Vary.
        origin.script((request, out) ->
                out.send(200, "body", FRESH, request.has("accept-encoding") ? "Content-Encoding: br" : "X: y"));
        assertThat(client.get("/", "Accept-Encoding: br").header("content-encoding"))
                .isEqualTo("br");
        assertThat(client.get("/").headers()).doesNotContainKey("content-encoding");
    }

    @Test
    void clients_do_not_see_the_headers_for_the_cache() {
        start();
        origin.respondWith("Surrogate-Control: max-age=60", "Surrogate-Key: a", "Cache-Tag: b");
        assertThat(List.of(client.get("/"), client.get("/"), client.send("POST", "/", "x")))
                .allSatisfy(response -> assertThat(response.headers())
                        .doesNotContainKeys("surrogate-control", "surrogate-key", "cache-tag"));
    }
}
