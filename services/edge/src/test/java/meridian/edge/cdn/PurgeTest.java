package meridian.edge.cdn;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Purges of a standalone gateway. */
class PurgeTest extends WithCachingGateway {
    private static final List<String> PATHS = List.of("/a", "/a?page=2", "/a/b", "/c");

    private void fill() {
        origin.script((request, out) -> out.send(
                200,
                "v" + out.number(),
                FRESH,
                "ETag: \"e\"",
                request.uri().equals("/c") ? "Cache-Tag: letter,third" : "Surrogate-Key: letter first"));
        PATHS.forEach(client::get);
    }

    private List<String> stored() {
        return PATHS.stream().filter(path -> client.get(path).isHit()).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /a               | X: y                   | /a?page=2 /a/b /c
            /x/..//a         | Host: SITE:8443        | /a?page=2 /a/b /c
            /a               | Host: site.            | /a?page=2 /a/b /c
            /a?page=2&utm=1  | X: y                   | /a /a/b /c
            /a/*             | X: y                   | /a /a?page=2 /c
            /a*              | X: y                   | /c
            /                | Surrogate-Key: first   | /c
            /                | Cache-Tag: third, none | /a /a?page=2 /a/b
            /*               | Host: other            | /a /a?page=2 /a/b /c
            """)
    void a_purge_removes_what_it_names(String uri, String header, String remaining) {
        start("{key: {ignore-parameters: [utm]}}");
        fill();
        assertThat(purge(uri, header).status()).isEqualTo(200);
        assertThat(stored()).containsExactly(remaining.split(" ", -1));
    }

    @Test
    void a_purge_needs_the_token() {
        start();
        fill();
        assertThat(client.send("PURGE", "/*", "").status()).isEqualTo(401);
        assertThat(client.send("PURGE", "/*", "", "Authorization: Bearer " + TOKEN + "x")
                        .status())
                .isEqualTo(401);
        assertThat(client.send("PURGE", "/*", "", "Authorization: Bearer ").status())
                .isEqualTo(401);
        assertThat(stored()).isEqualTo(PATHS);
    }

    @Test
    void a_soft_purge_keeps_the_response_for_validation_and_errors() {
        start();
        fill();
        purge("/*", "Soft-Purge: 1");
        origin.script((_, out) -> out.send(503, ""));
        assertThat(client.get("/a").text()).isEqualTo("v1");
        origin.script((_, out) -> out.head(304, FRESH));
        assertThat(client.get("/a").cacheStatus()).isEqualTo("meridian; fwd=stale; fwd-status=304; stored");
    }

    @ParameterizedTest
    @CsvSource({"/a, X: y", "/*, X: y", "/, Surrogate-Key: tag", "/a, Soft-Purge: 1"})
    void a_response_in_flight_is_neither_stored_nor_given_to_later_requests(String uri, String header) {
        start();
        CountDownLatch release = new CountDownLatch(1);
        origin.script((_, out) -> {
            if (out.number() == 1) {
                release.await();
            }
            out.send(200, "v" + out.number(), FRESH, "Surrogate-Key: tag");
        });
        RawClient.Call early = client.beginGet("/a");
        await(1, origin::count);
        purge(uri, header);
        assertThat(client.get("/a").text()).isEqualTo("v2");
        release.countDown();
        assertThat(early.response().text()).isEqualTo("v1");
        assertThat(client.get("/a").text()).isEqualTo("v2");
    }

    @Test
    void a_validation_in_flight_does_not_restore_a_purged_response() {
        start();
        fill();
        advance(61);
        CountDownLatch release = new CountDownLatch(1);
        origin.script((_, out) -> {
            release.await();
            out.head(304, FRESH);
        });
        RawClient.Call early = client.beginGet("/a");
        await(PATHS.size() + 1, origin::count);
        purge("/", "Surrogate-Key: first");
        release.countDown();
        early.response();
        origin.script((_, out) -> out.send(200, "new", FRESH));
        assertThat(client.get("/a").text()).isEqualTo("new");
    }

    @Test
    void purges_outlast_a_restart() {
        start("true", "disk: 100MiB");
        fill();
        awaitOnDisk(4);
        purge("/a");
        purge("/c", "Soft-Purge: 1");
        stop();
        start("true", "disk: 100MiB");
        awaitOnDisk(3);
        assertThat(client.get("/c").cacheStatus()).contains("fwd=stale");
        assertThat(client.get("/a").cacheStatus()).contains("fwd=uri-miss");
    }

    @Test
    void files_do_not_return_after_a_time_without_the_disk_cache() {
        start("true", "disk: 100MiB");
        fill();
        awaitOnDisk(4);
        gateway.apply(config("[{service: origin, cache: true}]", ""));
        purge("/*");
        assertThat(folder.resolve("edge-data/meridian-http-cache")).doesNotExist();
    }
}
