package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.cache.cli.RespClient;
import meridian.cache.engine.Eviction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Isolation between clients. */
@Tag("node")
@Timeout(60)
class LimitsTest {
    private static final int MEMORY = 8 << 20;

    @SuppressWarnings("NullAway.Init") // Set by a JUnit callback.
    private CacheServer server;

    @BeforeEach
    void start() {
        server = Caches.start(MEMORY, Eviction.ALLKEYS_LFU, 1);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private RespClient client() {
        return new RespClient(server.address().port());
    }

    @Test
    @Tag("long")
    void keys_in_use_survive_eviction() {
        try (RespClient client = client()) {
            String value = "x".repeat(1000);
            for (int i = 0; i < 30_000; i++) {
                assertThat(client.request("set", "key:" + i, value)).isEqualTo("+OK");
                if (i % 10 == 0) {
                    client.request("get", "key:0");
                }
            }
            assertThat(server.cluster().caches().getFirst().usedBytes()).isLessThan(MEMORY + (1 << 20));
            assertThat(client.request("get", "key:0")).isEqualTo("$" + value);
            assertThat(client.request("setrange", "big", "500000000", "x").toString())
                    .contains("exceeds");
        }
    }

    /** Its requests wait until it reads; the others do not wait for it. */
    @Test
    void a_client_that_does_not_read_blocks_no_other() {
        try (RespClient deaf = client();
                RespClient other = client()) {
            other.request("set", "k", "x".repeat(500_000));
            for (int i = 0; i < 40; i++) {
                deaf.send(timesK(10));
            }
            assertThat(other.request("ping")).isEqualTo("+PONG");
            for (int i = 0; i < 40; i++) {
                assertThat((List<?>) deaf.read()).hasSize(10);
            }
        }
    }

    private static String[] timesK(int count) {
        String[] args = new String[count + 1];
        Arrays.fill(args, "k");
        args[0] = "mget";
        return args;
    }

    @Test
    void a_reply_that_is_too_large_is_an_error() {
        try (RespClient client = client()) {
            client.request("set", "k", "x".repeat(500_000));
            assertThat(client.request(timesK(400))).asString().contains("reply is too large");
            assertThat(client.request("incrbyfloat", "n", "1e-999999999"))
                    .asString()
                    .contains("not a valid float");
            assertThat(client.request("ping")).isEqualTo("+PONG");
        }
    }

    @Test
    void an_http_request_runs_no_command() throws IOException {
        for (String head : List.of("POST / HTTP/1.1\r\n", "PUT / HTTP/1.1\r\nHost: localhost\r\n")) {
            assertThat(sendRaw(head + "\r\nset from-browser 1\r\nquit\r\n")).contains("does not serve HTTP");
        }
        try (RespClient client = client()) {
            assertThat(client.request("exists", "from-browser")).isEqualTo(":0");
        }
    }

    /** The server must read the request and the end of the input together, so the test connects many times. */
    @Test
    void a_client_that_closes_its_output_gets_its_replies() throws IOException {
        for (int i = 0; i < 100; i++) {
            try (Socket socket = new Socket(
                    InetAddress.getLoopbackAddress(), server.address().port())) {
                socket.getOutputStream().write("ping\r\n".getBytes(StandardCharsets.US_ASCII));
                socket.shutdownOutput();
                assertThat(socket.getInputStream()).hasContent("+PONG\r\n");
            }
        }
    }

    @Test
    void a_length_has_few_digits() throws IOException {
        assertThat(sendRaw("*" + "0".repeat(100))).contains("invalid multibulk length");
    }

    private String sendRaw(String request) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().port())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void a_pattern_that_backtracks_too_much_fails_only_its_own_client() {
        String pattern = "*" + "a".repeat(30_000) + "b";
        String name = "a".repeat(60_000);
        try (RespClient subscriber = client();
                RespClient client = client()) {
            subscriber.request("psubscribe", pattern);
            assertThat(client.request("publish", name, "m")).isEqualTo(":0");
            assertThatThrownBy(subscriber::read).hasMessageNotContaining("timed out");
            client.request("set", name, "v");
            assertThat(client.request("keys", pattern)).isEqualTo("-ERR pattern is too complex");
        }
    }

    @Test
    void a_short_command_cannot_allocate_gigabytes() {
        try (RespClient client = client()) {
            client.request("set", "weight-a", "x".repeat(500_000));
            client.request("eval", "for i = 1, 1000 do redis.call('rpush', 'list', 'a') end", "0");
            assertThat(client.request("sort", "list", "alpha", "by", "weight-*"))
                    .asString()
                    .contains("fetch more than");
            assertThat(client.request("sort", "list", "alpha", "get", "weight-*", "store", "copy"))
                    .asString()
                    .contains("fetch more than");
            client.request("set", "text", "x".repeat(8000));
            assertThat(client.request("lcs", "text", "text")).asString().contains("Insufficient memory");
            assertThat(client.request("eval", "return loadstring(('x=1 '):rep(1e6))", "0"))
                    .asString()
                    .contains("too large");
            assertThat(client.request("eval", "return loadstring('return 7')()", "0"))
                    .isEqualTo(":7");
        }
    }

    @Test
    void a_blocked_client_that_disconnects_consumes_nothing() {
        try (RespClient other = client()) {
            try (RespClient gone = client()) {
                gone.send("blpop", "jobs", "0");
                awaitInfo(other, "blocked_clients:1");
            }
            awaitInfo(other, "blocked_clients:0");
            other.request("rpush", "jobs", "one");
            assertThat(other.request("llen", "jobs")).isEqualTo(":1");
        }
    }

    private static void awaitInfo(RespClient client, String line) {
        while (!client.request("info", "clients").toString().contains(line)) {
            assertThat(Thread.currentThread().isInterrupted()).as(line).isFalse();
        }
    }

    @Test
    void the_oldest_scripts_are_evicted() {
        try (RespClient client = client()) {
            List<String> digests = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                String script = "return '" + i + "x".repeat(500_000) + "'";
                digests.add(client.request("script", "load", script).toString().substring(1));
            }
            assertThat(client.request("script", "exists", digests.getFirst(), digests.getLast()))
                    .isEqualTo(List.of(":0", ":1"));
        }
    }

    @Test
    void the_oldest_tracked_keys_are_invalidated_at_the_limit() {
        try (RespClient client = client()) {
            client.request("hello", "3");
            client.request("client", "tracking", "on");
            String padding = "x".repeat(60_000);
            Object reply = RespClient.NOTHING;
            for (int i = 0; i < 100 && reply.equals(RespClient.NOTHING); i++) {
                reply = client.request("get", i + padding);
            }
            assertThat(reply).isEqualTo(List.of("$invalidate", List.of("$0" + padding)));
        }
    }

    @Test
    void an_invalidation_never_lands_within_a_reply() {
        try (RespClient client = client()) {
            client.request("hello", "3");
            client.request("client", "tracking", "on");
            client.request("get", "k");
            client.request("multi");
            client.request("set", "k", "new");
            client.request("ping");
            assertThat(client.request("exec")).isEqualTo(List.of("+OK", "+PONG"));
            assertThat(client.read()).isEqualTo(List.of("$invalidate", List.of("$k")));
        }
    }

    @Test
    void of_many_slow_readers_the_first_is_disconnected() throws IOException {
        byte[] request = (String.join(" ", timesK(50)) + "\r\n").getBytes(StandardCharsets.US_ASCII);
        List<Socket> deaf = new ArrayList<>();
        try (RespClient other = client()) {
            other.request("set", "k", "x".repeat(500_000));
            for (int i = 0; i < 5; i++) {
                deaf.add(new Socket(
                        InetAddress.getLoopbackAddress(), server.address().port()));
                deaf.getLast().getOutputStream().write(request);
                assertThat(deaf.getLast().getInputStream().read()).isEqualTo('*');
            }
            deaf.getFirst().setSoTimeout(30_000);
            assertThat(deaf.getFirst().getInputStream().transferTo(OutputStream.nullOutputStream()))
                    .isLessThan(25_000_000);
            assertThat(other.request("ping")).isEqualTo("+PONG");
        } finally {
            for (Socket each : deaf) {
                each.close();
            }
        }
    }

    /**
     * Only the length is sent: a client that keeps sending may find the connection closed before it reads the reply.
     */
    @Test
    void a_protocol_error_closes_the_connection() throws IOException {
        try (Socket client =
                new Socket(InetAddress.getLoopbackAddress(), server.address().port())) {
            client.getOutputStream().write("*1\r\n$2097152\r\n".getBytes(StandardCharsets.US_ASCII));
            String all = new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertThat(all).startsWith("-ERR Protocol error");
        }
    }
}
