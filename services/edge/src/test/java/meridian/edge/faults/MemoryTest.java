package meridian.edge.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import meridian.edge.Gateway;
import meridian.edge.GatewayConfig;
import meridian.edge.GatewayContext;
import meridian.server.config.ConfigFile;
import meridian.testkit.NoLeaks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Slow and idle connections use little memory. {@code -Dedge.faults.idle=20000} needs twice as many file descriptors.
 */
@Isolated("It measures the memory of the whole process.")
@Tag("node")
@ExtendWith(NoLeaks.class)
class MemoryTest {
    private static final int IDLE = Integer.getInteger("edge.faults.idle", 1_000);
    private static final long OFFERED_BYTES = 300L << 20;
    private static final long USED_BYTES_MAX = 48L << 20;
    private static final int PIECE_BYTES = 1 << 16;
    private static final String OWN = "GET /own HTTP/1.1\nHost: a\n\n";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    private static Gateway gateway(int port) {
        return gateway("""
                services: {api: {endpoints: ["127.0.0.1:%d"]}}
                routes: [{match: {path: /own}, answer: {status: 204}}, {service: api}]
                """.formatted(port));
    }

    private static Gateway gateway(String config) {
        return Gateway.start(
                ConfigFile.read(
                        "listeners: {web: {address: \"127.0.0.1:0\"}}\n" + config, Path.of(""), GatewayConfig::read),
                GatewayContext.alone());
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }

    private static Socket connect(Gateway gateway, String head) throws IOException {
        Socket client = new Socket(
                InetAddress.getLoopbackAddress(), gateway.address("web").getPort());
        send(client, head);
        return client;
    }

    private static void send(Socket client, String head) throws IOException {
        client.getOutputStream().write(head.replace("\n", "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    private static int respond(Socket client) throws IOException {
        return new Message.Reader(client.getInputStream()).head().status();
    }

    private static long used() {
        return PooledByteBufAllocator.DEFAULT.metric().usedDirectMemory();
    }

    /** Writes continuously, and counts the accepted bytes. */
    private static AtomicLong offer(OutputStream out) {
        AtomicLong taken = new AtomicLong();
        Thread.startVirtualThread(() -> {
            try {
                while (taken.get() < OFFERED_BYTES) {
                    out.write(new byte[PIECE_BYTES]);
                    taken.addAndGet(PIECE_BYTES);
                }
            } catch (IOException _) {
                // The test is over.
            }
        });
        return taken;
    }

    /** Waits until writes stall; little may be buffered then. */
    private static long settle(AtomicLong taken, long usedBefore) {
        long before = -1;
        while (taken.get() == 0 || taken.get() != before) {
            before = taken.get();
            Misfortune.last(POLL_INTERVAL);
        }
        assertThat(used() - usedBefore).isLessThan(USED_BYTES_MAX);
        return before;
    }

    @Test
    void an_origin_waits_for_a_client_that_does_not_read() throws Exception {
        long before = used();
        try (ServerSocket origin = listen();
                Gateway gateway = gateway(origin.getLocalPort());
                Socket _ = connect(gateway, "GET / HTTP/1.1\nHost: a\n\n");
                Socket responding = origin.accept()) {
            responding
                    .getOutputStream()
                    .write(("HTTP/1.1 200 OK\r\nContent-Length: " + OFFERED_BYTES + "\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(settle(offer(responding.getOutputStream()), before)).isLessThan(OFFERED_BYTES);
        }
    }

    @Test
    void a_client_waits_for_an_origin_that_does_not_read() throws Exception {
        long before = used();
        try (ServerSocket origin = listen();
                Gateway gateway = gateway(origin.getLocalPort());
                Socket client = connect(gateway, "PUT / HTTP/1.1\nHost: a\nContent-Length: " + OFFERED_BYTES + "\n\n");
                Socket _ = origin.accept()) {
            assertThat(settle(offer(client.getOutputStream()), before)).isLessThan(OFFERED_BYTES);
        }
    }

    @Test
    void the_body_of_a_file_request_is_not_buffered(@TempDir Path folder) throws Exception {
        try (RandomAccessFile file =
                new RandomAccessFile(folder.resolve("large").toFile(), "rw")) {
            file.setLength(OFFERED_BYTES);
        }
        long before = used();
        try (Gateway gateway = gateway("routes: [{files: {folder: \"%s\"}}]".formatted(folder));
                Socket client =
                        connect(gateway, "GET /large HTTP/1.1\nHost: a\nContent-Length: " + OFFERED_BYTES + "\n\n")) {
            assertThat(settle(offer(client.getOutputStream()), before)).isEqualTo(OFFERED_BYTES);
        }
    }

    @Test
    void idle_connections_keep_no_buffers() throws Exception {
        List<Socket> idle = new ArrayList<>();
        try (ServerSocket origin = listen();
                Gateway gateway = gateway(origin.getLocalPort())) {
            long before = used();
            for (int i = 0; i < IDLE; i++) {
                Socket client = connect(gateway, OWN);
                idle.add(client);
                assertThat(respond(client)).isEqualTo(204);
            }
            assertThat(used() - before).isLessThan(USED_BYTES_MAX);
            // All of them are still open.
            for (Socket client : idle) {
                send(client, OWN);
                assertThat(respond(client)).isEqualTo(204);
            }
        } finally {
            for (Socket client : idle) {
                client.close();
            }
        }
    }
}
