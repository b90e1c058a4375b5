package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import meridian.base.Bytes;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class HttpConnectionTest {
    private final CompletableFuture<AdminResponse> longPoll = new CompletableFuture<>();
    private final CompletableFuture<Boolean> polling = new CompletableFuture<>();

    @AutoClose
    private final HttpServer server = new HttpServer(
            Listener.bind(
                    Sockets.alone(1, EventLoops.Io.AUTO),
                    "test.listen",
                    new Address("127.0.0.1", 0),
                    Optional.empty(),
                    100),
            1000,
            100 << 10,
            (request, authenticated) -> {
                authenticated.run();
                return request.path().equals("/poll") && polling.complete(true)
                        ? longPoll
                        : CompletableFuture.completedFuture(
                                AdminResponse.text(200, "got " + request.body().toUtf8()));
            });

    private Socket send(String text) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().port());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(Bytes.utf8(text.replace("|", "\r\n")).array());
        return socket;
    }

    private static String untilClosed(Socket socket) throws IOException {
        try (socket) {
            return Bytes.wrap(socket.getInputStream().readAllBytes()).toUtf8();
        }
    }

    @Test
    void a_connection_serves_several_requests() throws IOException {
        assertThat(
                        untilClosed(
                                send(
                                        "PUT / HTTP/1.1|Content-Length: 1||aPUT / HTTP/1.1|Connection: close|Transfer-Encoding: chunked||1|b|0||")))
                .containsSubsequence("got a", "got b");
    }

    @ParameterizedTest
    @CsvSource({
        "403,PUT / HTTP/1.1|Host: localhost|Origin: http://evil.test||",
        "403,GET / HTTP/1.1|Host: rebound.test||",
        "413,PUT / HTTP/1.1|Content-Length: 1001||",
        "400,GET /%zz HTTP/1.1||",
        "400,not http at all||"
    })
    void a_bad_request_does_not_reach_the_handler(int status, String request) throws IOException {
        try (Socket socket = send(request)) {
            assertThat(Bytes.wrap(socket.getInputStream().readNBytes(12)).toUtf8())
                    .isEqualTo("HTTP/1.1 " + status);
        }
    }

    @Test
    void unfinished_requests_displace_each_other_but_no_authenticated_client() throws IOException {
        Socket waiting = send("GET /poll HTTP/1.1|Connection: close||");
        polling.join();
        Socket oldest = send("PUT / HTTP/1.1|Content-Length: 9|Expect: 100-continue||");
        oldest.getInputStream().readNBytes(1);
        try (Socket _ = send("GET /unfinished")) {
            assertThat(untilClosed(oldest)).doesNotContain("got");
        }
        longPoll.complete(AdminResponse.text(200, "changed"));
        assertThat(untilClosed(waiting)).contains("changed");
    }
}
