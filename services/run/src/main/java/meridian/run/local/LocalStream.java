package meridian.run.local;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.component.NodeContext;
import meridian.run.Link;
import meridian.run.Streams;
import meridian.run.Streams.Chunk;
import meridian.run.network.LinkPort;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** One of the {@link Streams} on its node. It is a socket on the loopback address, whose other end the runner or a link has. */
final class LocalStream {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final int WAIT_MILLIS = 10_000;
    private static final int IDLE_SECONDS = 60;

    /** Other programs of the machine may connect to the entrance too. */
    private static final int ACCEPTS_MAX = 100;

    final String application;
    final String id;
    private final String key;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final AtomicBoolean wasUsed = new AtomicBoolean();
    private final Object reading = new Object();
    private final Semaphore writing = new Semaphore(1);
    private volatile @Nullable ServerSocket entrance;
    private volatile @Nullable Socket socket;
    private Chunk lastRead = nothingAt(0);
    private volatile long written;

    /** The runner connects to this port, and sends the key. */
    record Entrance(int port, String key) {}

    LocalStream(String application, NodeId node, Randomness randomness) {
        this.application = application;
        this.id = node.name() + "/" + secret(randomness);
        this.key = secret(randomness);
    }

    private static String secret(Randomness randomness) {
        return HexFormat.of().formatHex(randomness.nextBytes(16));
    }

    static Chunk nothingAt(long offset) {
        return new Chunk(offset, Bytes.EMPTY, false);
    }

    void onClose(Closeable resource) {
        closed.thenRun(() -> {
            try {
                resource.close();
            } catch (IOException _) {
                // It is no longer needed.
            }
        });
    }

    /** Returns when the stream is closed. */
    void closeWhenIdle() {
        do {
            closed.copy()
                    .completeOnTimeout(false, IDLE_SECONDS, TimeUnit.SECONDS)
                    .join();
        } while (!closed.isDone() && wasUsed.getAndSet(false));
        close();
    }

    Entrance listen() {
        try {
            ServerSocket server = new ServerSocket(0, 0, LOOPBACK);
            onClose(server);
            entrance = server;
            return new Entrance(server.getLocalPort(), key);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Waits for the runner. After the key it sends a line, which is empty unless it has failed.
     *
     * @param ofProgram whether closing the stream resets the socket, which makes the runner end the program
     */
    void accept(boolean ofProgram) {
        wasUsed.set(true);
        CompletableFuture<String> outcome = new CompletableFuture<>();
        String problem;
        try (ServerSocket server = Objects.requireNonNull(entrance)) {
            Tasks.run(() -> acceptAll(server, ofProgram, outcome));
            problem = outcome.completeOnTimeout("the runner has not connected", 2 * WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        } catch (IOException e) {
            problem = Tasks.messageOf(e);
        }
        if (!problem.isEmpty()) {
            close();
            throw new Refusal(REFUSED, "Failed to reach the instance: " + problem + ".");
        }
    }

    /** Each connection is read by its own thread, so that a silent one does not delay the runner's. */
    private void acceptAll(ServerSocket server, boolean ofProgram, CompletableFuture<String> outcome) {
        try {
            for (int i = 0; i < ACCEPTS_MAX; i++) {
                Socket client = prepared(server.accept());
                Tasks.run(() -> admit(client, ofProgram, outcome));
            }
        } catch (IOException _) {
            // The entrance is closed once there is an outcome.
        }
    }

    private void admit(Socket client, boolean ofProgram, CompletableFuture<String> outcome) {
        byte[] expected = Bytes.utf8(key).array();
        try {
            if (MessageDigest.isEqual(client.getInputStream().readNBytes(expected.length), expected)) {
                client.setSoLinger(ofProgram, 0);
                String problem = readLine(client.getInputStream());
                socket = client;
                outcome.complete(problem);
            }
        } catch (IOException _) {
            // The wait for the runner has its own timeout.
        }
    }

    private static String readLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            line.append((char) next);
        }
        return line.toString();
    }

    private Socket prepared(Socket client) throws IOException {
        onClose(client);
        client.setSoTimeout(WAIT_MILLIS);
        client.setTcpNoDelay(true);
        return client;
    }

    /** Connects through a link that admits only this stream. */
    void connect(NodeContext node, Link link, Caller caller) {
        try {
            Socket client = prepared(new Socket());
            client.bind(new InetSocketAddress(LOOPBACK, 0));
            LinkPort port = new LinkPort(
                    node, link, caller, (from, _) -> from.equals(client.getLocalSocketAddress()), new AtomicInteger());
            onClose(port::close);
            client.connect(new InetSocketAddress(LOOPBACK, port.port()));
            socket = client;
        } catch (IOException | RuntimeException e) {
            close();
            throw Refusal.wrapping(e, REFUSED, "Failed to connect: " + Tasks.messageOf(e) + ".");
        }
    }

    Chunk read(long offset) {
        wasUsed.set(true);
        synchronized (reading) {
            if (offset == lastRead.offset() + lastRead.bytes().length()) {
                lastRead = readNext(offset);
            }
            Refusal.unless(offset == lastRead.offset(), INVALID, "The stream is at another offset.");
            return lastRead;
        }
    }

    private Chunk readNext(long offset) {
        try {
            InputStream in = Objects.requireNonNull(socket).getInputStream();
            int first = in.read();
            if (first < 0) {
                return new Chunk(offset, Bytes.EMPTY, true);
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            bytes.write(first);
            while (in.available() > 0 && bytes.size() < Streams.CHUNK_BYTES_MAX) {
                bytes.writeBytes(in.readNBytes(Math.min(in.available(), Streams.CHUNK_BYTES_MAX - bytes.size())));
            }
            return new Chunk(offset, Bytes.wrap(bytes.toByteArray()), false);
        } catch (SocketTimeoutException _) {
            return nothingAt(offset);
        } catch (IOException e) {
            throw new Refusal(REFUSED, "The stream has broken: " + e.getMessage() + ".", e);
        }
    }

    /** The bytes are written in the background, since the process may take any time to read them. */
    boolean write(Chunk chunk) throws InterruptedException {
        wasUsed.set(true);
        if (!writing.tryAcquire(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
            return false;
        }
        long end = chunk.offset() + chunk.bytes().length();
        if (chunk.offset() != written) {
            writing.release();
            Refusal.unless(end == written, INVALID, "The stream is at another offset.");
            return true;
        }
        written = end;
        Tasks.run(() -> {
            try {
                Socket open = Objects.requireNonNull(socket);
                open.getOutputStream().write(chunk.bytes().array());
                if (chunk.isLast()) {
                    open.shutdownOutput();
                }
            } catch (IOException _) {
                // The other end has closed, which the next read reports.
            } finally {
                writing.release();
            }
        });
        return true;
    }

    void close() {
        closed.complete(true);
    }
}
