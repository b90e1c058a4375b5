package meridian.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import meridian.base.Bytes;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StaticAssetsTest {
    private static final Map<String, String> FILES = Map.of(
            "META-INF/console/index.html", "<html>",
            "META-INF/console/main-ABCD2345.js", "run()",
            "META-INF/secret.txt", "secret");

    private final StaticAssets site = new StaticAssets(new ClassLoader(null) {
        @Override
        public @Nullable InputStream getResourceAsStream(String name) {
            String text = FILES.get(name);
            return text == null ? null : new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        }
    });

    private AdminResponse get(String path, Map<String, String> headers) {
        return site.respond(new AdminRequest("GET", path, "", Bytes.EMPTY, headers, "", false, Optional.empty()));
    }

    @Test
    void pages_are_served_with_a_same_origin_content_policy() {
        AdminResponse response = get("/console/", Map.of());

        assertThat(response.status()).isEqualTo(AdminResponse.OK);
        assertThat(response.body().toUtf8()).isEqualTo("<html>");
        assertThat(response.headers())
                .containsEntry("cache-control", "no-cache")
                .hasEntrySatisfying(
                        "content-security-policy",
                        policy -> assertThat(policy)
                                .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'"));
    }

    @Test
    void hashed_files_are_cached_and_others_revalidated() {
        AdminResponse script = get("/console/main-ABCD2345.js", Map.of());
        String tag = script.headers().getOrDefault("etag", "");

        assertThat(script.headers().get("cache-control")).contains("immutable");
        assertThat(get("/console/main-ABCD2345.js", Map.of("if-none-match", tag))
                        .status())
                .isEqualTo(AdminResponse.NOT_MODIFIED);
    }

    @Test
    void files_are_compressed_if_the_client_accepts_it() throws IOException {
        AdminResponse response = get("/console/index.html", Map.of("accept-encoding", "gzip, br"));

        assertThat(response.headers()).containsEntry("content-encoding", "gzip");
        assertThat(new GZIPInputStream(new ByteArrayInputStream(response.body().array())).readAllBytes())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("<html>");
    }

    @Test
    void nothing_else_of_the_class_path_is_served() {
        for (String path : new String[] {"../secret.txt", "%2e%2e/secret.txt", "..\\secret.txt", "a/index.html", "."}) {
            assertThat(get("/console/" + path, Map.of()).status()).as(path).isEqualTo(AdminResponse.NOT_FOUND);
        }
    }

    @Test
    void a_build_without_pages_reports_it() {
        StaticAssets empty = new StaticAssets(new ClassLoader(null) {});
        AdminResponse response = empty.respond(
                new AdminRequest("GET", "/console/", "", Bytes.EMPTY, Map.of(), "", false, Optional.empty()));

        assertThat(response.status()).isEqualTo(AdminResponse.NOT_FOUND);
        assertThat(response.body().toUtf8()).contains("not part of this build");
    }
}
