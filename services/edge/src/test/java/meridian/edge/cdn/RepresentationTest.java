package meridian.edge.cdn;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.aayushatharva.brotli4j.decoder.BrotliInputStream;
import com.github.luben.zstd.ZstdInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ranges, slices and compression. */
class RepresentationTest extends WithCachingGateway {
    private static final String SMALL_SLICES = "object-max: 200KiB, slice: 100KiB";
    private static final int SLICE = 100 << 10;
    private static final byte[] VIDEO = content(4 * SLICE + 17, 1);
    private static final String TEXT = "All work and no play. ".repeat(5_000);

    private void serveVideo(byte[] content, String tag) {
        origin.script((request, out) -> out.sendRange(request, content, FRESH, "ETag: " + tag, "Surrogate-Key: video"));
    }

    @Test
    void ranges_are_served_from_a_whole_response() {
        start();
        origin.script((_, out) -> out.send(200, "0123456789", FRESH, "ETag: \"a\""));
        assertThat(client.get("/", "Range: bytes=2-4").headers()).containsEntry("content-range", "bytes 2-4/10");
        assertThat(client.get("/", "Range: bytes=-3").text()).isEqualTo("789");
        assertThat(client.get("/", "Range: bytes=10-").status()).isEqualTo(416);
        assertThat(client.get("/", "Range: bytes=0-1", "If-Range: \"old\"").text())
                .isEqualTo("0123456789");
        assertThat(client.get("/", "Range: bytes=0-1,0-1,0-1").text()).isEqualTo("0123456789");
        assertThat(origin.count()).isEqualTo(1);
    }

    @Test
    void a_range_of_a_response_that_is_not_storable_comes_from_the_origin() {
        start();
        origin.script((request, out) -> out.sendRange(request, VIDEO, "Cache-Control: private"));
        assertThat(client.get("/", "Range: bytes=5-9").body()).isEqualTo(Arrays.copyOfRange(VIDEO, 5, 10));
        assertThat(origin.last().header("range")).isEqualTo("bytes=5-9");
    }

    @Test
    void a_large_object_is_stored_in_slices_as_they_are_needed() {
        start("true", SMALL_SLICES);
        serveVideo(VIDEO, "\"a\"");
        int from = 3 * SLICE - 5;
        assertThat(client.get("/", "Range: bytes=" + from + "-" + (from + 9)).body())
                .isEqualTo(Arrays.copyOfRange(VIDEO, from, from + 10));
        assertThat(origin.requests())
                .extracting(request -> request.header("range"))
                .containsExactly("", "bytes=204800-307199", "bytes=307200-409599");
        assertThat(client.get("/").body()).isEqualTo(VIDEO);
        int requests = origin.count();
        assertThat(client.get("/").body()).isEqualTo(VIDEO);
        assertThat(origin.count()).isEqualTo(requests);
        assertThat(purge("/", "Surrogate-Key: video").text()).contains("\"objects\":1");
        assertThat(metric("meridian_edge_cache_objects{tier=\"memory\"}")).isZero();
        await(0.0, () -> metric("meridian_edge_cache_bytes{tier=\"buffers\"}"));
    }

    @Test
    void slices_survive_a_validation() {
        start("true", SMALL_SLICES);
        serveVideo(VIDEO, "\"a\"");
        client.get("/");
        advance(61);
        origin.script((_, out) -> out.head(304, FRESH));
        assertThat(client.get("/").body()).isEqualTo(VIDEO);
    }

    @Test
    void slices_of_different_versions_are_never_mixed() {
        start("true", SMALL_SLICES);
        serveVideo(VIDEO, "\"a\"");
        client.get("/", "Range: bytes=0-" + (SLICE - 1));
        byte[] next = content(VIDEO.length, 2);
        serveVideo(next, "\"b\"");
        assertThatThrownBy(() -> client.get("/")).isInstanceOf(UncheckedIOException.class);
        assertThat(client.get("/").body()).isEqualTo(next);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 403, 429, 431})
    void a_client_whose_request_for_a_slice_is_rejected_does_not_invalidate_the_object(int status) {
        start("true", SMALL_SLICES);
        serveVideo(VIDEO, "\"a\"");
        client.get("/", "Range: bytes=0-" + (SLICE - 1));
        origin.script((_, out) -> out.send(status, "rejected"));
        assertThat(client.get("/", "Range: bytes=-1").status()).isEqualTo(status);
        assertThat(client.get("/", "Range: bytes=0-9").isHit()).isTrue();
    }

    @Test
    void a_missing_slice_of_a_deleted_object_invalidates_it() {
        start("true", SMALL_SLICES);
        serveVideo(VIDEO, "\"a\"");
        client.get("/", "Range: bytes=0-" + (SLICE - 1));
        origin.script((_, out) -> out.send(404, "deleted"));
        client.get("/", "Range: bytes=-1");
        assertThat(client.get("/", "Range: bytes=0-9").status()).isEqualTo(404);
    }

    @Test
    void an_origin_that_ignores_a_range_still_supplies_the_slice() {
        start("true", SMALL_SLICES);
        origin.script((_, out) -> out.send(200, VIDEO, FRESH, "ETag: \"a\"", "Accept-Ranges: bytes"));
        assertThat(client.get("/").body()).isEqualTo(VIDEO);
    }

    @Test
    void a_large_object_without_ranges_passes_through() {
        start("true", SMALL_SLICES);
        origin.script((_, out) -> out.send(200, VIDEO, FRESH));
        Message response = client.get("/");
        assertThat(response.body()).isEqualTo(VIDEO);
        assertThat(response.cacheStatus()).endsWith("detail=too-large");
    }

    @ParameterizedTest
    @ValueSource(strings = {"br", "zstd", "gzip"})
    void text_is_fetched_once_and_compressed_once_for_all_clients(String coding) throws IOException {
        start();
        origin.script((_, out) -> out.send(200, TEXT, FRESH, "Content-Type: text/html", "ETag: \"a\""));
        client.get("/");
        double uncompressed = metric("meridian_edge_cache_bytes{tier=\"memory\"}");
        Message first = client.get("/", "Accept-Encoding: deflate, " + coding);
        assertThat(first.headers())
                .containsEntry("content-encoding", coding)
                .containsEntry("vary", "accept-encoding")
                .containsEntry("etag", "W/\"a\"");
        InputStream compressed = new ByteArrayInputStream(first.body());
        try (InputStream in = switch (coding) {
            case "br" -> new BrotliInputStream(compressed);
            case "zstd" -> new ZstdInputStream(compressed);
            default -> new GZIPInputStream(compressed);
        }) {
            assertThat(in).hasContent(TEXT);
        }
        assertThat(client.get("/", "Accept-Encoding: " + coding).body()).isEqualTo(first.body());
        await(uncompressed + first.body().length, () -> metric("meridian_edge_cache_bytes{tier=\"memory\"}"));
        assertThat(client.get("/", "Accept-Encoding: " + coding + ";q=0").text())
                .isEqualTo(TEXT);
        assertThat(client.get("/", "Accept-Encoding: " + coding, "Range: bytes=0-2")
                        .text())
                .isEqualTo("All");
        assertThat(origin.count()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true              | image/png | max-age=60
            true              | text/html | max-age=60, no-transform
            {compress: false} | text/html | max-age=60
            """)
    void other_responses_are_not_compressed(String policy, String type, String control) {
        start(policy);
        origin.script((_, out) -> out.send(200, TEXT, "Cache-Control: " + control, "Content-Type: " + type));
        client.get("/");
        assertThat(client.get("/", "Accept-Encoding: gzip").text()).isEqualTo(TEXT);
    }
}
