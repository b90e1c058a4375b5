package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.cache.cli.RespClient;
import meridian.cache.cluster.ClientMemory;
import meridian.cache.engine.Eviction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The total memory of many clients. Each stays within its own limits; a small client beside them must not be affected.
 */
@Tag("node")
@Timeout(120)
@ParameterizedClass
@ValueSource(ints = {1, 3})
class ClientMemoryTest {
    private static final String LARGE = "x".repeat(1_000_000);

    /** With a large word each they are above the limit. */
    private static final int MANY = 50;

    private final CacheServer server;
    private final ClientMemory memory;
    private final RespClient modest;
    private final List<AutoCloseable> others = new ArrayList<>();

    ClientMemoryTest(int shards) {
        server = Caches.start(8 << 20, Eviction.ALLKEYS_LFU, shards);
        memory = server.cluster().around().clientMemory();
        modest = new RespClient(server.address().port());
        modest.request("ping");
    }

    @AfterEach
    @Timeout(30)
    void all_memory_is_released() throws Exception {
        try (server) {
            assertThat(modest.request("ping")).isEqualTo("+PONG");
            modest.close();
            for (AutoCloseable each : others) {
                each.close();
            }
            await(true, () -> memory.used() == 0);
        }
    }

    private RespClient another() {
        RespClient client = new RespClient(server.address().port());
        others.add(client);
        return client;
    }

    private void someAreDisconnected(int clients, ObjIntConsumer<RespClient> greed) {
        for (int i = 0; i < clients; i++) {
            try {
                greed.accept(another(), i);
            } catch (UncheckedIOException _) {
                // This one was.
            }
        }
        await(true, () -> memory.evictions() > 0 && memory.used() <= Caches.CLIENT_MEMORY);
    }

    @Test
    @Tag("long")
    void a_million_subscriptions() {
        int each = 50_000;
        someAreDisconnected(20, (client, number) -> {
            client.send(Stream.concat(
                            Stream.of("subscribe"), IntStream.range(0, each).mapToObj(i -> number + "-" + i))
                    .toArray(String[]::new));
            for (int i = 0; i < each; i++) {
                client.read();
            }
        });
        List<?> left = (List<?>) modest.request("pubsub", "channels", "*-0");
        assertThat(left).hasSizeLessThan(3);
    }

    @Test
    void watched_keys() {
        someAreDisconnected(MANY, (client, number) -> client.request("watch", number + LARGE));
    }

    @Test
    void open_transactions() {
        someAreDisconnected(MANY, (client, _) -> {
            client.request("multi");
            client.request("echo", LARGE);
        });
    }

    @Test
    void blocked_commands() {
        someAreDisconnected(MANY, (client, number) -> client.send("blpop", number + LARGE, "1000"));
    }

    @Test
    void prefixes_of_near_caches() {
        someAreDisconnected(MANY, (client, _) -> client.request("client", "tracking", "on", "bcast", "prefix", LARGE));
    }

    @Test
    void commands_that_never_end() throws IOException {
        byte[] half = ("*3\r\n$4\r\nMSET\r\n$" + LARGE.length() + "\r\n" + LARGE + "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < MANY; i++) {
            Socket socket = new Socket(
                    InetAddress.getLoopbackAddress(), server.address().port());
            others.add(socket);
            socket.getOutputStream().write(half);
        }
        await(true, () -> memory.evictions() > 0);
    }

    @Test
    @Tag("long")
    void an_idle_client_holds_no_memory() {
        for (int i = 0; i < MANY; i++) {
            RespClient client = another();
            client.request("watch", LARGE);
            client.request("multi");
            client.request("echo", LARGE);
            client.request("exec");
            client.request("blpop", LARGE, "0.001");
            client.request("subscribe", LARGE);
            client.request("unsubscribe");
        }
        assertThat(memory.evictions()).isZero();
    }

    @Test
    void a_message_is_copied_to_as_many_subscribers_as_fit() {
        for (int i = 0; i < MANY; i++) {
            another().request("subscribe", "news");
        }
        assertThat(modest.request("publish", "news", "hello")).isEqualTo(":" + MANY);
        assertThat(modest.request("publish", "news", LARGE)).isEqualTo(":41");
    }
}
