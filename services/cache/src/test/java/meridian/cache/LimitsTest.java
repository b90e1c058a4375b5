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
import meridian.cache.engine.Eviction;
import meridian.cache.cli.RespClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What one client can do to the others. */
@Tag("node")
@Timeout(60)
class LimitsTest {
    private static final int MEMORY = 8 << 20;

    @SuppressWarnings("NullAway.Init") // JUnit calls what sets it.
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
    void what_is_used_stays_when_memory_is_short() {
        try (RespClient client = client()) {
            String value = "x".repeat(1000);
            for (int i = 0; i < 30_000; i++) {
                assertThat(client.ask("set", "key:" + i, value)).isEqualTo("+OK");
                if (i % 10 == 0) {
                    client.ask("get", "key:0");
                }
            }
            assertThat(server.spread().caches().getFirst().usedBytes()).isLessThan(MEMORY + (1 << 20));
            assertThat(client.ask("get", "key:0")).isEqualTo("$" + value);
            assertThat(client.ask("setrange", "big", "500000000", "x").toString())
                    .contains("exceeds");
        }
    }

    /** Its requests wait until it reads; the others do not wait for it. */
    @Test
    void who_does_not_read_holds_up_nobody() {
        try (RespClient deaf = client();
                RespClient other = client()) {
            other.ask("set", "k", "x".repeat(500_000));
            for (int i = 0; i < 40; i++) {
                deaf.send(timesK(10));
            }
            assertThat(other.ask("ping")).isEqualTo("+PONG");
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
            client.ask("set", "k", "x".repeat(500_000));
            assertThat(client.ask(timesK(400))).asString().contains("reply is too large");
            assertThat(client.ask("incrbyfloat", "n", "1e-999999999"))
                    .asString()
                    .contains("not a valid float");
            assertThat(client.ask("ping")).isEqualTo("+PONG");
        }
    }

    @Test
    void an_http_request_runs_no_command() throws IOException {
        for (String head : List.of("POST / HTTP/1.1\r\n", "PUT / HTTP/1.1\r\nHost: localhost\r\n")) {
            assertThat(sendRaw(head + "\r\nset from-browser 1\r\nquit\r\n")).contains("does not serve HTTP");
        }
        try (RespClient client = client()) {
            assertThat(client.ask("exists", "from-browser")).isEqualTo(":0");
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
            subscriber.ask("psubscribe", pattern);
            assertThat(client.ask("publish", name, "m")).isEqualTo(":0");
            assertThatThrownBy(subscriber::read).hasMessageNotContaining("timed out");
            client.ask("set", name, "v");
            assertThat(client.ask("keys", pattern)).isEqualTo("-ERR pattern is too complex");
        }
    }

    @Test
    void a_few_words_do_not_make_gigabytes() {
        try (RespClient client = client()) {
            client.ask("set", "weight-a", "x".repeat(500_000));
            client.ask("eval", "for i = 1, 1000 do redis.call('rpush', 'list', 'a') end", "0");
            assertThat(client.ask("sort", "list", "alpha", "by", "weight-*"))
                    .asString()
                    .contains("fetch more than");
            assertThat(client.ask("sort", "list", "alpha", "get", "weight-*", "store", "copy"))
                    .asString()
                    .contains("fetch more than");
            client.ask("set", "text", "x".repeat(8000));
            assertThat(client.ask("lcs", "text", "text")).asString().contains("Insufficient memory");
            assertThat(client.ask("eval", "return loadstring(('x=1 '):rep(1e6))", "0"))
                    .asString()
                    .contains("too large");
            assertThat(client.ask("eval", "return loadstring('return 7')()", "0"))
                    .isEqualTo(":7");
        }
    }

    @Test
    void who_goes_while_it_is_blocked_takes_nothing_with_it() {
        try (RespClient other = client()) {
            try (RespClient gone = client()) {
                gone.send("blpop", "jobs", "0");
                awaitInfo(other, "blocked_clients:1");
            }
            awaitInfo(other, "blocked_clients:0");
            other.ask("rpush", "jobs", "one");
            assertThat(other.ask("llen", "jobs")).isEqualTo(":1");
        }
    }

    private static void awaitInfo(RespClient client, String line) {
        while (!client.ask("info", "clients").toString().contains(line)) {
            assertThat(Thread.currentThread().isInterrupted()).as(line).isFalse();
        }
    }

    @Test
    void the_oldest_scripts_make_room() {
        try (RespClient client = client()) {
            List<String> digests = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                String script = "return '" + i + "x".repeat(500_000) + "'";
                digests.add(client.ask("script", "load", script).toString().substring(1));
            }
            assertThat(client.ask("script", "exists", digests.getFirst(), digests.getLast()))
                    .isEqualTo(List.of(":0", ":1"));
        }
    }

    @Test
    void the_oldest_copies_of_near_caches_are_invalidated_to_make_room() {
        try (RespClient client = client()) {
            client.ask("hello", "3");
            client.ask("client", "tracking", "on");
            String padding = "x".repeat(60_000);
            Object reply = RespClient.NOTHING;
            for (int i = 0; i < 100 && reply.equals(RespClient.NOTHING); i++) {
                reply = client.ask("get", i + padding);
            }
            assertThat(reply).isEqualTo(List.of("$invalidate", List.of("$0" + padding)));
        }
    }

    @Test
    void an_invalidation_never_lands_within_a_reply() {
        try (RespClient client = client()) {
            client.ask("hello", "3");
            client.ask("client", "tracking", "on");
            client.ask("get", "k");
            client.ask("multi");
            client.ask("set", "k", "new");
            client.ask("ping");
            assertThat(client.ask("exec")).isEqualTo(List.of("+OK", "+PONG"));
            assertThat(client.read()).isEqualTo(List.of("$invalidate", List.of("$k")));
        }
    }

    @Test
    void of_many_who_do_not_read_the_first_is_disconnected() throws IOException {
        byte[] request = (String.join(" ", timesK(50)) + "\r\n").getBytes(StandardCharsets.US_ASCII);
        List<Socket> deaf = new ArrayList<>();
        try (RespClient other = client()) {
            other.ask("set", "k", "x".repeat(500_000));
            for (int i = 0; i < 5; i++) {
                deaf.add(new Socket(
                        InetAddress.getLoopbackAddress(), server.address().port()));
                deaf.getLast().getOutputStream().write(request);
                assertThat(deaf.getLast().getInputStream().read()).isEqualTo('*');
            }
            deaf.getFirst().setSoTimeout(30_000);
            assertThat(deaf.getFirst().getInputStream().transferTo(OutputStream.nullOutputStream()))
                    .isLessThan(25_000_000);
            assertThat(other.ask("ping")).isEqualTo("+PONG");
        } finally {
            for (Socket each : deaf) {
                each.close();
            }
        }
    }

    /** Only the length is sent: who goes on sending may find the connection closed before the reply is read. */
    @Test
    void what_is_no_request_ends_the_connection() throws IOException {
        try (Socket client =
                new Socket(InetAddress.getLoopbackAddress(), server.address().port())) {
            client.getOutputStream().write("*1\r\n$2097152\r\n".getBytes(StandardCharsets.US_ASCII));
            String all = new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertThat(all).startsWith("-ERR Protocol error");
        }
    }
}
