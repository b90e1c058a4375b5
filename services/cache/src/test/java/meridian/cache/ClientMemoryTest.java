package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.cache.engine.Eviction;
import meridian.cache.cluster.ClientMemory;
import meridian.cache.cli.RespClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** What many clients can hold together. Each stays within its own limits; a modest one beside them must not notice. */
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
        memory = server.spread().around().clientMemory();
        modest = new RespClient(server.address().port());
        modest.ask("ping");
    }

    @AfterEach
    @Timeout(30)
    void all_is_given_back() throws Exception {
        try (server) {
            assertThat(modest.ask("ping")).isEqualTo("+PONG");
            modest.close();
            for (AutoCloseable each : others) {
                each.close();
            }
            await(() -> memory.used() == 0);
        }
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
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
        await(() -> memory.evictions() > 0 && memory.used() <= Caches.CLIENT_MEMORY);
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
        List<?> left = (List<?>) modest.ask("pubsub", "channels", "*-0");
        assertThat(left).hasSizeLessThan(3);
    }

    @Test
    void watched_keys() {
        someAreDisconnected(MANY, (client, number) -> client.ask("watch", number + LARGE));
    }

    @Test
    void open_transactions() {
        someAreDisconnected(MANY, (client, _) -> {
            client.ask("multi");
            client.ask("echo", LARGE);
        });
    }

    @Test
    void blocked_commands() {
        someAreDisconnected(MANY, (client, number) -> client.send("blpop", number + LARGE, "1000"));
    }

    @Test
    void prefixes_of_near_caches() {
        someAreDisconnected(MANY, (client, _) -> client.ask("client", "tracking", "on", "bcast", "prefix", LARGE));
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
        await(() -> memory.evictions() > 0);
    }

    @Test
    void who_is_done_holds_nothing() {
        for (int i = 0; i < MANY; i++) {
            RespClient client = another();
            client.ask("watch", LARGE);
            client.ask("multi");
            client.ask("echo", LARGE);
            client.ask("exec");
            client.ask("blpop", LARGE, "0.001");
            client.ask("subscribe", LARGE);
            client.ask("unsubscribe");
        }
        assertThat(memory.evictions()).isZero();
    }

    @Test
    void a_message_is_copied_for_as_many_as_there_is_room() {
        for (int i = 0; i < MANY; i++) {
            another().ask("subscribe", "news");
        }
        assertThat(modest.ask("publish", "news", "hello")).isEqualTo(":" + MANY);
        assertThat(modest.ask("publish", "news", LARGE)).isEqualTo(":41");
    }
}
