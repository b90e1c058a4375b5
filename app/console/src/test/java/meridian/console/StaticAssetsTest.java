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
import meridian.server.AdminResponse;
import meridian.server.AdminRequest;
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
        return site.answer(new AdminRequest("GET", path, "", Bytes.EMPTY, headers, "", false, Optional.empty()));
    }

    @Test
    void pages_are_served_and_may_load_nothing_from_elsewhere() {
        AdminResponse answer = get("/console/", Map.of());

        assertThat(answer.status()).isEqualTo(AdminResponse.OK);
        assertThat(answer.body().toUtf8()).isEqualTo("<html>");
        assertThat(answer.headers())
                .containsEntry("cache-control", "no-cache")
                .hasEntrySatisfying(
                        "content-security-policy",
                        policy -> assertThat(policy)
                                .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'"));
    }

    @Test
    void browsers_keep_what_never_changes_and_ask_for_the_rest() {
        AdminResponse script = get("/console/main-ABCD2345.js", Map.of());
        String tag = script.headers().getOrDefault("etag", "");

        assertThat(script.headers().get("cache-control")).contains("immutable");
        assertThat(get("/console/main-ABCD2345.js", Map.of("if-none-match", tag))
                        .status())
                .isEqualTo(AdminResponse.NOT_MODIFIED);
    }

    @Test
    void who_takes_it_gets_it_compressed() throws IOException {
        AdminResponse answer = get("/console/index.html", Map.of("accept-encoding", "gzip, br"));

        assertThat(answer.headers()).containsEntry("content-encoding", "gzip");
        assertThat(new GZIPInputStream(new ByteArrayInputStream(answer.body().array())).readAllBytes())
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
    void a_build_without_pages_says_so() {
        StaticAssets empty = new StaticAssets(new ClassLoader(null) {});
        AdminResponse answer = empty.answer(
                new AdminRequest("GET", "/console/", "", Bytes.EMPTY, Map.of(), "", false, Optional.empty()));

        assertThat(answer.status()).isEqualTo(AdminResponse.NOT_FOUND);
        assertThat(answer.body().toUtf8()).contains("not part of this build");
    }
}
