package meridian.bench.messaging;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import org.HdrHistogram.Histogram;

/** Clients on one thread. They send prepared bytes and only count what they receive, so that the server is the limit. */
final class NatsLoad implements AutoCloseable {
    private static final int BATCH_BYTES = 64 << 10;

    /** How far the slowest subscriber may be behind. */
    private static final int WINDOW_BYTES = 1 << 20;

    private final Address server;
    private final List<SocketChannel> channels = new ArrayList<>();
    private final ByteBuffer received = ByteBuffer.allocateDirect(4 * BATCH_BYTES);

    NatsLoad(Address server) {
        this.server = server;
    }

    /** Returns a non-blocking connection with one subscription. */
    SocketChannel connect(String subject) throws IOException {
        SocketChannel channel = SocketChannel.open(new InetSocketAddress(server.host(), server.port()));
        channels.add(channel);
        channel.socket().setTcpNoDelay(true);
        channel.write(ByteBuffer.wrap(
                Bytes.utf8("CONNECT {\"verbose\":false,\"pedantic\":false}\r\nSUB " + subject + " 1\r\nPING\r\n")
                        .array()));
        StringBuilder text = new StringBuilder();
        while (!text.toString().endsWith("PONG\r\n")) {
            read(channel);
            text.append(StandardCharsets.UTF_8.decode(received.flip()));
        }
        channel.configureBlocking(false);
        return channel;
    }

    private int read(SocketChannel channel) throws IOException {
        int count = channel.read(received.clear());
        if (count < 0) {
            throw new BenchFailure("The server has closed a connection.");
        }
        return count;
    }

    private static ByteBuffer direct(String text) {
        return ByteBuffer.allocateDirect(text.length())
                .put(Bytes.utf8(text).array())
                .flip();
    }

    /** Deliveries per second. The publisher takes turns among so many subjects. */
    double throughput(int size, int fanOut, int subjects, Duration window) throws IOException {
        List<SocketChannel> subscribers = new ArrayList<>();
        for (int i = 0; i < fanOut; i++) {
            subscribers.add(connect("bench.*"));
        }
        SocketChannel publisher = connect("unused");
        String message = "PUB bench.%04d " + size + "\r\n" + "x".repeat(size) + "\r\n";
        int sentSize = message.length();
        int deliveredSize = sentSize + " 1".length();
        ByteBuffer batch = direct(IntStream.range(0, BATCH_BYTES / sentSize)
                .mapToObj(i -> message.formatted(i % subjects))
                .collect(Collectors.joining()));
        long[] bytes = new long[fanOut];
        long sent = 0;
        long delivered = 0;
        for (long begun = Machine.ticker().nanos(); Machine.ticker().nanos() - begun < window.toNanos(); ) {
            if (sent - delivered * sentSize < WINDOW_BYTES) {
                sent += publisher.write(batch.hasRemaining() ? batch : batch.rewind());
            }
            delivered = Long.MAX_VALUE;
            for (int i = 0; i < fanOut; i++) {
                bytes[i] += read(subscribers.get(i));
                delivered = Math.min(delivered, bytes[i] / deliveredSize);
            }
        }
        return delivered * fanOut * 1e3 / window.toMillis();
    }

    /** The median time of a request and its reply, in microseconds. */
    double roundTrip(Duration window) throws IOException {
        SocketChannel requester = connect("_INBOX.bench.*");
        SocketChannel responder = connect("service workers");
        ByteBuffer request = direct("PUB service _INBOX.bench.1 16\r\n0123456789abcdef\r\n");
        ByteBuffer reply = direct("PUB _INBOX.bench.1 16\r\n0123456789abcdef\r\n");
        Histogram nanos = new Histogram(3);
        long end = Machine.ticker().nanos() + window.toNanos();
        for (long begun = Machine.ticker().nanos();
                begun < end;
                begun = Machine.ticker().nanos()) {
            pass(request, requester, responder, end);
            pass(reply, responder, requester, end);
            nanos.recordValue(Machine.ticker().nanos() - begun);
        }
        return nanos.getValueAtPercentile(50) / 1e3;
    }

    /** A {@code PING} is shorter than the message. */
    private void pass(ByteBuffer message, SocketChannel from, SocketChannel to, long end) throws IOException {
        from.write(message.rewind());
        int count = 0;
        while (count < message.limit() && Machine.ticker().nanos() < end) {
            count += read(to);
        }
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel each : channels) {
            each.close();
        }
    }
}
