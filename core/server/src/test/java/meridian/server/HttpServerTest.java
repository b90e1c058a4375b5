package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;
import meridian.base.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpServerTest {
    private final EventLoops loops = EventLoops.start(1, EventLoops.Io.AUTO);
    private final HttpServer server = HttpServer.start(
            loops,
            "admin.listen",
            new Address("127.0.0.1", 0),
            Optional.empty(),
            Map.of(
                    "GET /hello",
                    AdminHandler.of(() -> AdminResponse.text(AdminResponse.OK, "hello")),
                    "GET /broken",
                    AdminHandler.of(() -> {
                        throw new IllegalStateException("out of order");
                    }),
                    "POST /echo",
                    question ->
                            AdminResponse.text(AdminResponse.OK, question.body().toUtf8()),
                    "GET /things/*",
                    question -> AdminResponse.text(AdminResponse.OK, question.path() + " " + question.query()),
                    "GET /who",
                    question -> AdminResponse.text(
                                    AdminResponse.OK, question.token().orElse("nobody") + " from " + question.from())
                            .with("set-cookie", "a=b"),
                    "GET /news",
                    _ -> AdminResponse.events(this::report)));
    private final Semaphore news = new Semaphore(0);
    private final CountDownLatch over = new CountDownLatch(1);
    private final HttpClient client = HttpClient.newHttpClient();

    private void report(HttpStream.Reader reader) throws InterruptedException {
        try {
            while (true) {
                reader.send(Bytes.utf8("data: new\n\n"));
                news.acquire();
            }
        } finally {
            over.countDown();
        }
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
        loops.close();
    }

    @Test
    void a_page_is_served() throws Exception {
        HttpResponse<String> response = get("/hello?with=query");

        assertThat(response.statusCode()).isEqualTo(AdminResponse.OK);
        assertThat(response.body()).isEqualTo("hello\n");
    }

    @Test
    void a_posted_body_reaches_its_page() throws Exception {
        assertThat(post("/echo", "something").body()).isEqualTo("something\n");
    }

    @Test
    void an_unknown_page_is_not_found_and_a_wrong_method_not_allowed() throws Exception {
        assertThat(get("/nothing").statusCode()).isEqualTo(AdminResponse.NOT_FOUND);
        assertThat(get("/echo").statusCode()).isEqualTo(AdminResponse.METHOD_NOT_ALLOWED);
        assertThat(post("/hello", "").statusCode()).isEqualTo(AdminResponse.METHOD_NOT_ALLOWED);
    }

    @Test
    void a_failing_page_reports_an_error() throws Exception {
        HttpResponse<String> response = get("/broken");

        assertThat(response.statusCode()).isEqualTo(AdminResponse.UNAVAILABLE);
        assertThat(response.body()).contains("out of order");
    }

    @Test
    void a_request_that_is_too_large_is_refused() throws Exception {
        assertThat(post("/echo", "x".repeat(100_000)).statusCode()).isEqualTo(413);
    }

    @Test
    void garbage_gets_an_error_and_affects_no_other_client() throws Exception {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().port())) {
            OutputStream out = socket.getOutputStream();
            out.write("\u0001\u0002 rubbish\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            out.flush();
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
                    .startsWith("HTTP/1.1 400");
        }
        assertThat(get("/hello").statusCode()).isEqualTo(AdminResponse.OK);
    }

    @Test
    void a_wildcard_page_serves_all_paths_below_it() throws Exception {
        assertThat(get("/things/a/b?c=d").body()).isEqualTo("/things/a/b c=d\n");
        assertThat(get("/things").statusCode()).isEqualTo(AdminResponse.NOT_FOUND);
    }

    @Test
    void a_port_in_use_cannot_be_bound() {
        assertThatThrownBy(() -> HttpServer.start(loops, "admin.listen", server.address(), Optional.empty(), Map.of()))
                .isInstanceOf(UncheckedIOException.class);
    }

    /** One browser shows pages of many sites. */
    @Test
    void cross_site_requests_are_rejected() throws Exception {
        String here = "Host: " + server.address() + "\r\n";
        assertThat(raw("POST /echo", here + "Origin: https://evil.example\r\n")).startsWith("HTTP/1.1 403");
        assertThat(raw("POST /echo", here + "Origin: null\r\n")).startsWith("HTTP/1.1 403");
        assertThat(raw("POST /echo", here + "Origin: http://" + server.address() + "\r\n"))
                .startsWith("HTTP/1.1 200");
        assertThat(raw("GET /hello", "Host: evil.example:80\r\n")).startsWith("HTTP/1.1 403");
        assertThat(raw("GET /hello", "Host: 127.evil.example\r\n")).startsWith("HTTP/1.1 403");
        assertThat(raw("GET /hello", "Host: localhost:1\r\n")).startsWith("HTTP/1.1 200");
        assertThat(raw("GET /hello", here + "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: no-cors\r\n"))
                .startsWith("HTTP/1.1 403");
        assertThat(raw("GET /hello", here + "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: navigate\r\n"))
                .startsWith("HTTP/1.1 200");
        assertThat(raw("GET /hello", here + "Sec-Fetch-Site: same-origin\r\n")).startsWith("HTTP/1.1 200");
    }

    @Test
    void a_page_gets_the_token_from_a_header_and_never_from_a_cookie() throws Exception {
        assertThat(raw("GET /who", "")).contains("set-cookie: a=b").endsWith("\r\n\r\nnobody from 127.0.0.1\n");
        assertThat(raw("GET /who", "Cookie: a=b; meridian-token=secret\r\n")).contains("nobody from");
        assertThat(raw("GET /who", "Cookie: meridian-token=secret\r\nAuthorization: Bearer other\r\n"))
                .contains("other from");
    }

    @Test
    void a_stream_continues_until_its_client_disconnects() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream().write("GET /news HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            BufferedReader lines =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            assertThat(lines.readLine()).isEqualTo("HTTP/1.1 200 OK");
            awaitNews(lines);
            news.release();
            awaitNews(lines);
        }
        assertThat(over.await(10, TimeUnit.SECONDS)).isTrue();
    }

    private static void awaitNews(BufferedReader lines) throws IOException {
        String line = lines.readLine();
        while (!line.equals("data: new")) {
            line = lines.readLine();
        }
    }

    @Test
    void streams_leave_connections_for_other_requests() throws Exception {
        List<Socket> readers = new ArrayList<>();
        try {
            String first = "HTTP/1.1 200";
            while (first.equals("HTTP/1.1 200")) {
                Socket socket = connect();
                readers.add(socket);
                socket.getOutputStream().write("GET /news HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                first = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
            }
            assertThat(first).isEqualTo("HTTP/1.1 503");
            assertThat(readers).hasSizeBetween(2, 100);
            assertThat(get("/hello").statusCode()).isEqualTo(AdminResponse.OK);
        } finally {
            for (Socket socket : readers) {
                socket.close();
            }
        }
    }

    private String raw(String request, String headers) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\n" + headers + "Content-Length: 0\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), server.address().port());
    }

    @Test
    void silent_connections_do_not_block_requests() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 300; i++) {
                silent.add(connect());
            }
            for (int i = 0; i < 20; i++) {
                assertThat(get("/hello").statusCode()).isEqualTo(AdminResponse.OK);
            }
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(uri(path)).build(), BodyHandlers.ofString());
    }

    private HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(uri(path))
                        .POST(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    private URI uri(String path) {
        return URI.create("http://" + server.address() + path);
    }
}
