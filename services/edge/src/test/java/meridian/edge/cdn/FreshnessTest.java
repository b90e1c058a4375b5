package meridian.edge.cdn;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is stored, for how long, and what happens when it is stale. */
@Tag("smoke")
class FreshnessTest extends WithCachingGateway {
    @Test
    void a_response_is_served_from_the_cache_until_it_expires() {
        start();
        origin.respondWith(FRESH);
        assertThat(client.get("/").cacheStatus()).isEqualTo("meridian; fwd=uri-miss; fwd-status=200; stored");
        advance(59);
        Message hit = client.get("/");
        assertThat(hit.text()).isEqualTo("v1");
        assertThat(hit.headers()).containsEntry("age", "59").containsEntry("cache-status", "meridian; hit; ttl=1");
        advance(1);
        assertThat(client.get("/").text()).isEqualTo("v2");
        assertThat(metric("meridian_edge_cache_requests_total{result=\"hit\",route=\"/*\"}"))
                .isEqualTo(1);
        assertThat(metric("meridian_edge_cache_saved_bytes_total{route=\"/*\"}"))
                .isEqualTo(2);
    }

    @Test
    void a_route_without_the_setting_stores_nothing() {
        start("false");
        origin.respondWith(FRESH);
        client.get("/");
        assertThat(client.get("/").headers()).doesNotContainKey("cache-status");
        assertThat(origin.count()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true              | 200 | Cache-Control: max-age=10, s-maxage=30                          | 30
            true              | 200 | Cache-Control: max-age=30 ~ Age: 20                             | 10
            true              | 200 | Cache-Control: max-age=30 ~ Age: 20, 0 ~ Age: 99                | 10
            true              | 200 | Cache-Control: max-age=30 ~ Age: -20                            | 30
            true              | 200 | Expires: Tue, 01 Jan 2030 00:01:00 GMT                          | 60
            true              | 200 | Expires: Tuesday, 01-Jan-30 00:01:00 GMT                        | 60
            true              | 200 | Expires: Tue Jan  1 00:01:00 2030                               | 60
            true              | 200 | Last-Modified: Mon, 31 Dec 2029 23:50:00 GMT                    | 60
            true              | 200 | Cache-Control: no-store ~ CDN-Cache-Control: max-age=30         | 30
            true              | 200 | Cache-Control: max-age=5 ~ CDN-Cache-Control: max-age=30;a=b    | 30
            true              | 200 | Cache-Control: max-age=5 ~ CDN-Cache-Control: max-age="30"      | 5
            true              | 200 | Cache-Control: max-age=5 ~ CDN-Cache-Control: MAX-AGE=30        | 5
            true              | 200 | CDN-Cache-Control: max-age=5 ~ Surrogate-Control: max-age=30    | 30
            true              | 500 | Cache-Control: max-age=30                                       | 30
            {ttl: 40s}        | 200 | Cache-Control: max-age=5                                        | 40
            {ttl: 40s}        | 404 | Cache-Control: max-age=5                                        | 5
            {default-ttl: 9s} | 200 | X: y                                                            | 9
            {default-ttl: 9s} | 200 | Cache-Control: max-age=5                                        | 5
            {negative-ttl: 7s}| 404 | X: y                                                            | 7
            """)
    void the_lifetime_follows_the_headers_and_the_route(String policy, int status, String headers, int ttl) {
        start(policy);
        origin.script((_, out) -> out.send(status, "body", headers.split(" ~ ", -1)));
        client.get("/");
        assertThat(client.get("/").cacheStatus()).isEqualTo("meridian; hit; ttl=" + ttl);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true              | 200 | X: y                                                            | no-lifetime
            true              | 404 | X: y                                                            | no-lifetime
            {default-ttl: 9s} | 500 | X: y                                                            | status
            {ttl: 9s}         | 200 | Cache-Control: no-store                                         | no-store
            {ttl: 9s}         | 200 | Cache-Control: private, max-age=60                              | private
            {ttl: 9s}         | 200 | Cache-Control: no-cache                                         | no-cache
            {ttl: 9s}         | 200 | Cache-Control: public, max-age=60 ~ Set-Cookie: a=b             | set-cookie
            true              | 200 | Cache-Control: max-age=60 ~ Vary: Accept, *                     | vary-star
            true              | 200 | Cache-Control: max-age=60 ~ CDN-Cache-Control: no-store         | no-store
            true              | 200 | Cache-Control: max-age=60 ~ CDN-Cache-Control: private          | private
            true              | 200 | Cache-Control: max-age=60 ~ CDN-Cache-Control: no-cache         | no-cache
            true              | 200 | Expires: Tue, 01 Jan 2031 00:00:00 GMT ~ CDN-Cache-Control: a   | no-lifetime
            true              | 200 | Cache-Control: private ~ Surrogate-Control: max-age=60          | private
            true              | 429 | Cache-Control: max-age=60                                       | status
            """)
    void cache_status_says_why_a_response_was_not_stored(String policy, int status, String headers, String reason) {
        start(policy);
        origin.script((_, out) -> out.send(status, "v" + out.number(), headers.split(" ~ ", -1)));
        assertThat(client.get("/").cacheStatus())
                .isEqualTo("meridian; fwd=uri-miss; fwd-status=" + status + "; detail=" + reason);
        assertThat(client.get("/").text()).isEqualTo("v2");
    }

    @Test
    void a_stale_response_is_validated_and_gets_the_new_headers() {
        start();
        origin.respondWith(FRESH, "ETag: \"a\"", "X-Version: 1");
        client.get("/");
        advance(61);
        origin.script((_, out) -> out.head(304, FRESH, "X-Version: 2"));
        Message validated = client.get("/");
        assertThat(origin.last().header("if-none-match")).isEqualTo("\"a\"");
        assertThat(validated.text()).isEqualTo("v1");
        assertThat(validated.cacheStatus()).isEqualTo("meridian; fwd=stale; fwd-status=304; stored");
        assertThat(client.get("/").headers())
                .containsEntry("x-version", "2")
                .containsEntry("cache-status", "meridian; hit; ttl=60");
    }

    @Test
    void a_conditional_request_is_evaluated_by_the_cache_also_on_a_miss() {
        start();
        origin.respondWith(FRESH, "ETag: \"a\"");
        assertThat(client.get("/", "If-None-Match: W/\"a\"").status()).isEqualTo(304);
        assertThat(origin.last().has("if-none-match")).isFalse();
        assertThat(client.get("/", "If-None-Match: \"b\"").text()).isEqualTo("v1");
        assertThat(client.get("/", "If-None-Match: \"b\", \"a\"").status()).isEqualTo(304);
    }

    @Test
    void a_head_request_is_served_from_the_response_to_a_get() {
        start();
        origin.respondWith(FRESH);
        client.get("/");
        assertThat(client.send("HEAD", "/", "").headers())
                .containsEntry("content-length", "2")
                .containsKey("age");
        assertThat(origin.count()).isEqualTo(1);
    }

    /** As with S3, whose signatures cover the method and these headers. */
    @ParameterizedTest
    @CsvSource({"HEAD,x,y", "GET,range,bytes=0-", "GET,if-none-match,*", "GET,accept-encoding,identity"})
    void a_signed_request_is_repeated_unchanged_if_the_origin_denies_it(String method, String name, String value) {
        start();
        origin.script(
                (request, out) -> out.send(request.line().startsWith(method) && request.has(name) ? 200 : 403, ""));
        assertThat(client.send(method, "/", "", name + ": " + value, "Authorization: AWS4 SignedHeaders=" + name)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void a_client_cannot_force_a_request_to_the_origin() {
        start();
        origin.respondWith(FRESH);
        client.get("/");
        assertThat(client.get("/", "Cache-Control: no-cache", "Pragma: no-cache")
                        .isHit())
                .isTrue();
    }

    @Test
    void a_stale_response_is_served_while_one_request_revalidates_it() {
        start();
        origin.respondWith("Cache-Control: max-age=10, stale-while-revalidate=20");
        client.get("/");
        advance(15);
        CountDownLatch release = new CountDownLatch(1);
        origin.script((_, out) -> {
            release.await();
            out.send(200, "new", FRESH);
        });
        assertThat(List.of(client.get("/"), client.get("/"))).allSatisfy(stale -> {
            assertThat(stale.text()).isEqualTo("v1");
            assertThat(stale.cacheStatus()).isEqualTo("meridian; hit; ttl=-5");
        });
        release.countDown();
        await("new", () -> client.get("/").text());
        assertThat(origin.count()).isEqualTo(2);
    }

    @Test
    void a_stale_response_hides_errors_for_the_stated_time() {
        start();
        origin.respondWith("Cache-Control: max-age=10, stale-if-error=100");
        client.get("/");
        advance(50);
        origin.script((_, out) -> out.send(503, "down", FRESH));
        assertThat(client.get("/").cacheStatus())
                .isEqualTo("meridian; fwd=stale; fwd-status=503; ttl=-40; detail=stale-if-error");
        origin.script((_, out) -> out.stream().close());
        assertThat(client.get("/").text()).isEqualTo("v1");
        advance(60);
        assertThat(client.get("/").status()).isEqualTo(502);
    }

    @Test
    void must_revalidate_forbids_stale_responses() {
        start("{stale-while-revalidate: 1h, stale-if-error: 1h}");
        origin.respondWith("Cache-Control: max-age=10, must-revalidate", "ETag: \"a\"");
        client.get("/");
        advance(11);
        origin.script((_, out) -> out.send(503, "down"));
        assertThat(client.get("/").status()).isEqualTo(503);
    }

    @Test
    void a_successful_unsafe_request_invalidates_its_url_and_location() {
        start();
        origin.respondWith(FRESH);
        Stream.of("/a/list", "/a/1", "/other").forEach(client::get);
        client.get("/a/1", "Host: elsewhere");
        origin.script((_, out) -> out.send(403, ""));
        client.send("DELETE", "/other", "");
        origin.script((_, out) -> out.send(201, "", "Location: 1", "Content-Location: http://elsewhere/a/1"));
        assertThat(client.send("POST", "/a/list", "item").cacheStatus()).isEqualTo("meridian; fwd=method");
        assertThat(Stream.of("/a/list", "/a/1", "/other")
                        .filter(path -> client.get(path).isHit()))
                .containsExactly("/other");
        assertThat(client.get("/a/1", "Host: elsewhere").isHit()).isTrue();
    }

    @Test
    void each_variant_is_stored_separately() {
        start("{key: {headers: [X-Country]}}");
        origin.respondWith(FRESH, "Vary: Accept-Language");
        List<String[]> requests = List.of(
                new String[] {"Accept-Language: de"},
                new String[] {"Accept-Language: en"},
                new String[] {"Accept-Language: en", "X-Country: fr"},
                new String[] {});
        requests.forEach(headers -> client.get("/", headers));
        assertThat(requests.stream().map(headers -> client.get("/", headers).text()))
                .containsExactly("v1", "v2", "v3", "v4");
    }

    @Test
    void static_files_are_cached_too() throws IOException {
        Path file =
                Files.writeString(Files.createDirectory(folder.resolve("site")).resolve("a.txt"), "old");
        startWith(config("[{files: {folder: site, cache-control: 'max-age=60'}, cache: true}]", ""));
        client.get("/a.txt");
        Files.writeString(file, "newer");
        assertThat(client.get("/a.txt").text()).isEqualTo("old");
        advance(60);
        assertThat(client.get("/a.txt").text()).isEqualTo("newer");
        advance(60);
        assertThat(client.get("/a.txt").cacheStatus()).contains("fwd-status=304");
    }
}
