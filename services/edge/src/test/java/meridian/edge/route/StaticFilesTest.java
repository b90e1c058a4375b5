package meridian.edge.route;

import static meridian.edge.route.Routes.get;
import static meridian.edge.route.Routes.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.edge.request.Request;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StaticFilesTest {
    private static final Path ROOT = Path.of("/srv/www");
    private static final String ROUTE = "- {match: {path: /s/*}, rewrite: \"/{rest}\", files: {folder: www}}";
    private static final String DIGITS = "0123456789";
    /** The simulated disk makes a file one second old with each write. */
    private static final String WRITTEN = "Thu, 01 Jan 1970 00:00:01 GMT";

    private final SimulatedDisk disk = new SimulatedDisk(new SeededRandomness(1));

    @BeforeEach
    void fill() {
        write("digits.txt", DIGITS);
        write("index.html", "home");
        write("docs/index.html", "docs");
        write("empty.css", "");
        write("a b+c.png", "picture");
        write(".git/config", "secret");
        write(".well-known/security.txt", "contact");
        write("app.js", "long script");
        write("app.js.gz", "short");
        write("app.js.br", "shorter");
        write("../secret.txt", "secret");
    }

    private void write(String name, String content) {
        Path file = ROOT.resolve(name).normalize();
        disk.createFolders(Objects.requireNonNull(file.getParent()));
        try (Disk.Appender appender = disk.create(file)) {
            appender.write(content.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void a_file_has_all_headers_for_clients_and_caches() {
        FileReply reply = find(get("/s/digits.txt"));
        HttpHeaders headers = reply.reply().headers();
        assertThat(reply.reply().status().code()).isEqualTo(200);
        assertThat(reply.part())
                .hasValue(new FileReply.Part(new FolderTree.DiskContent(disk, ROOT.resolve("digits.txt")), 0, 10));
        assertThat(headers.get("content-type")).isEqualTo("text/plain; charset=utf-8");
        assertThat(headers.get("content-length")).isEqualTo("10");
        assertThat(headers.get("accept-ranges")).isEqualTo("bytes");
        assertThat(headers.get("last-modified")).isEqualTo(WRITTEN);
        assertThat(headers.get("cache-control")).isEqualTo("no-cache");
        assertThat(headers.get("vary")).isEqualToIgnoringCase("accept-encoding");
        assertThat(headers.get("etag")).matches("\"[0-9a-f-]+\"");
    }

    @ParameterizedTest
    @CsvSource({"/s/, home", "/s/docs/, docs", "/s/a%20b+c.png, picture", "/s/.well-known/security.txt, contact"})
    void names_lead_to_files(String uri, String content) {
        assertThat(content(find(get(uri)))).isEqualTo(content);
    }

    @Test
    void a_folder_without_its_slash_redirects() {
        FileReply reply = find(get("/s/docs?a=b"));
        assertThat(reply.reply().status().code()).isEqualTo(308);
        assertThat(reply.reply().headers().get("location")).isEqualTo("/s/docs/?a=b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/s/missing",
                "/s/.git/config",
                "/s/%2egit/config",
                "/s/..%2fsecret.txt",
                "/s/docs%2f..%2f..%2fsecret.txt",
                "/s/..%5csecret.txt",
                "/s//srv/secret.txt",
                "/s/%2fsrv%2fsecret.txt",
                "/s/digits.txt/",
                "/s/digits.txt/a",
                "/s/%ff",
                "/s/docs//index.html"
            })
    void other_paths_are_not_found(String uri) {
        FileReply reply = find(get(uri));
        assertThat(reply.reply().status().code()).isEqualTo(404);
        assertThat(reply.reply().body().toUtf8()).isEqualTo("File not found.\n");
        assertThat(reply.part()).isEmpty();
    }

    @Test
    void files_cannot_be_written() {
        FileReply reply = find(request(HttpMethod.PUT, "a", "/s/digits.txt"));
        assertThat(reply.reply().status().code()).isEqualTo(405);
        assertThat(reply.reply().headers().get("allow")).isEqualTo("GET, HEAD");
    }

    @Test
    void head_has_a_length_but_no_body() {
        FileReply reply = find(request(HttpMethod.HEAD, "a", "/s/digits.txt", "Range", "bytes=0-1"));
        assertThat(reply.reply().status().code()).isEqualTo(200);
        assertThat(reply.reply().headers().get("content-length")).isEqualTo("10");
        assertThat(reply.part()).isEmpty();
    }

    /** RFC 9110, 14.1.2 and 14.2. */
    @ParameterizedTest
    @CsvSource({
        "bytes=0-0, 206, 0, bytes 0-0/10",
        "bytes=2-4, 206, 234, bytes 2-4/10",
        "bytes=7-, 206, 789, bytes 7-9/10",
        "bytes=7-99999999999999999999, 206, 789, bytes 7-9/10",
        "bytes=-3, 206, 789, bytes 7-9/10",
        "bytes=-30, 206, 0123456789, bytes 0-9/10",
        "Bytes=0-1, 206, 01, bytes 0-1/10",
        "bytes=10-, 416, , bytes */10",
        "bytes=99999999999999999999-, 416, , bytes */10",
        "bytes=-0, 416, , bytes */10",
        "bytes=4-2, 200, 0123456789, ",
        "bytes=-, 200, 0123456789, ",
        "bytes=a-b, 200, 0123456789, ",
        "'bytes=0-1,3-4', 200, 0123456789, ",
        "lines=0-1, 200, 0123456789, "
    })
    void a_requested_range_is_sent(String range, int status, String content, String contentRange) {
        FileReply reply = find(get("/s/digits.txt", "Range", range));
        assertThat(reply.reply().status().code()).isEqualTo(status);
        assertThat(reply.reply().headers().get("content-range")).isEqualTo(contentRange);
        if (content != null) {
            assertThat(content(reply)).isEqualTo(content);
            assertThat(reply.reply().headers().getInt("content-length")).isEqualTo(content.length());
        }
    }

    @Test
    void an_empty_file_has_no_ranges() {
        FileReply reply = find(get("/s/empty.css", "Range", "bytes=0-"));
        assertThat(reply.reply().status().code()).isEqualTo(200);
        assertThat(reply.part()).isEmpty();
    }

    /** RFC 9110, 13.1 and 13.2; TAG stands for the file's own. */
    @ParameterizedTest
    @CsvSource({
        "If-None-Match, TAG, 304",
        "If-None-Match, W/TAG, 304",
        "If-None-Match, '\"a\", TAG', 304",
        "If-None-Match, *, 304",
        "If-None-Match, \"a\", 200",
        "If-Modified-Since, 'Thu, 01 Jan 1970 00:00:01 GMT', 304",
        "If-Modified-Since, 'Thursday, 01-Jan-70 00:00:02 GMT', 304",
        "If-Modified-Since, 'Thu, 01 Jan 1970 00:00:00 GMT', 200",
        "If-Modified-Since, yesterday, 200",
        "If-Match, TAG, 200",
        "If-Match, *, 200",
        "If-Match, W/TAG, 412",
        "If-Match, \"a\", 412",
        "If-Unmodified-Since, 'Thu, 01 Jan 1970 00:00:01 GMT', 200",
        "If-Unmodified-Since, 'Thu, 01 Jan 1970 00:00:00 GMT', 412",
        "If-Unmodified-Since, yesterday, 200"
    })
    void preconditions_are_evaluated(String header, String value, int status) {
        FileReply reply = find(get("/s/digits.txt", header, value.replace("TAG", tag("/s/digits.txt"))));
        assertThat(reply.reply().status().code()).isEqualTo(status);
        assertThat(reply.part().isPresent()).isEqualTo(status == 200);
    }

    @Test
    void an_etag_overrides_a_date() {
        assertThat(find(get("/s/digits.txt", "If-None-Match", "\"a\"", "If-Modified-Since", WRITTEN))
                        .reply()
                        .status()
                        .code())
                .isEqualTo(200);
        assertThat(find(get(
                                "/s/digits.txt",
                                "If-Match",
                                tag("/s/digits.txt"),
                                "If-Unmodified-Since",
                                "Thu, 01 Jan 1970 00:00:00 GMT"))
                        .reply()
                        .status()
                        .code())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"TAG, 206", "W/TAG, 200", "\"a\", 200", "'Thu, 01 Jan 1970 00:00:01 GMT', 200"})
    void a_range_of_another_version_is_not_sent(String condition, int status) {
        Request request =
                get("/s/digits.txt", "Range", "bytes=1-2", "If-Range", condition.replace("TAG", tag("/s/digits.txt")));
        assertThat(find(request).reply().status().code()).isEqualTo(status);
    }

    @Test
    void a_changed_file_has_another_etag() {
        String before = tag("/s/digits.txt");
        write("digits.txt", "9876543210");
        assertThat(tag("/s/digits.txt")).isNotEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "none",
            value = {
                "'gzip, br', shorter, br",
                "gzip, short, gzip",
                "'br;q=0, gzip;q=0.5', short, gzip",
                "*, shorter, br",
                "'*, br;q=0.0', short, gzip",
                "identity, long script, none"
            })
    void a_precompressed_file_is_sent_to_clients_that_accept_it(String accepted, String content, String encoding) {
        FileReply reply = find(get("/s/app.js", "Accept-Encoding", accepted));
        assertThat(content(reply)).isEqualTo(content);
        assertThat(reply.reply().headers().get("content-encoding")).isEqualTo(encoding);
        assertThat(reply.reply().headers().get("content-type")).isEqualTo("text/javascript; charset=utf-8");
        assertThat(reply.reply().headers().getAll("etag"))
                .hasSize(1)
                .doesNotContain(encoding == null ? "" : tag("/s/app.js"));
    }

    @Test
    void single_page_applications_get_their_fallback_for_any_path() {
        Request request = get("/some/where");
        String yaml = "- files: {folder: www, fallback: index.html, cache-control: max-age=60, precompressed: false}";
        FileReply reply = find(Routes.router(yaml, disk), request);
        assertThat(content(reply)).isEqualTo("home");
        assertThat(reply.reply().headers().get("cache-control")).isEqualTo("max-age=60");
        assertThat(reply.reply().headers().get("vary")).isNull();
    }

    @Test
    void links_lead_to_files_but_never_out_of_the_folder(@TempDir Path folder) throws IOException {
        Path release = Files.createDirectories(folder.resolve("release"));
        Files.writeString(folder.resolve("secret"), "secret");
        Files.writeString(release.resolve("page"), "page");
        Files.createSymbolicLink(release.resolve("inside"), Path.of("page"));
        Files.createSymbolicLink(release.resolve("outside"), folder.resolve("secret"));
        Files.createSymbolicLink(release.resolve("above"), folder);
        Files.createSymbolicLink(folder.resolve("current"), release);
        Disk real = Machine.disk();
        Router router = Routes.router("- files: {folder: " + folder.resolve("current") + "}", real);
        assertThat(find(router, get("/inside")).part().orElseThrow().content())
                .isEqualTo(new FolderTree.DiskContent(real, release.toRealPath().resolve("page")));
        assertThat(Stream.of("/outside", "/above/secret", "/above/").map(it -> find(router, get(it))))
                .allSatisfy(it -> assertThat(it.reply().status().code()).isEqualTo(404));
    }

    private String tag(String uri) {
        return find(get(uri)).reply().headers().get("etag");
    }

    private FileReply find(Request request) {
        return find(Routes.router(ROUTE, disk), request);
    }

    private static FileReply find(Router router, Request request) {
        Route route = router.find(request);
        if (route == null || !(route.action(request) instanceof Action.Files files)) {
            throw new AssertionError("no files for " + request);
        }
        return files.find(request, false);
    }

    private String content(FileReply reply) {
        FileReply.Part part = reply.part().orElseThrow();
        return new String(part.content().read(part.offset(), (int) part.length()), StandardCharsets.UTF_8);
    }
}
