package meridian.postgres.server;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.postgres.catalog.Password;
import org.jspecify.annotations.Nullable;

/** The node's own connection to a server or to PgBouncer. It connects when it has to. */
public final class SqlSession implements AutoCloseable {
    private static final int MESSAGE_BYTES_MAX = 1 << 20;

    private final SocketAddress socket;
    private final Password password;
    private final Map<String, String> parameters;
    private final Duration timeout;
    private volatile @Nullable SocketChannel channel;

    /** @param startup the parameters of the startup message; the user is by default the node's own */
    public SqlSession(SocketAddress socket, Password password, Map<String, String> startup, Duration timeout) {
        this.password = password;
        this.socket = socket;
        this.parameters = new HashMap<>(Map.of("user", Roles.AGENT, "client_encoding", "UTF8"));
        parameters.putAll(startup);
        this.timeout = timeout;
    }

    public static String literal(String text) {
        return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    public static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Runs the statements in one transaction, and returns their rows. NULL becomes an empty text. */
    public synchronized List<List<String>> rows(String sql) {
        CompletableFuture<Boolean> timedOut =
                new CompletableFuture<Boolean>().completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
        try {
            SocketChannel open = channel == null || !channel.isOpen()
                    ? SocketChannel.open(
                            socket instanceof UnixDomainSocketAddress
                                    ? StandardProtocolFamily.UNIX
                                    : StandardProtocolFamily.INET)
                    : channel;
            channel = open;
            timedOut.thenRun(this::close);
            if (!open.isConnected()) {
                open.connect(socket);
                exchange(open, Messages.login(Messages.VERSION_3, parameters, password));
            }
            return exchange(open, Messages.query(sql));
        } catch (IOException e) {
            close();
            throw new PostgresException(
                    timedOut.isDone()
                            ? "PostgreSQL did not respond within " + timeout.toSeconds() + " s"
                            : Objects.requireNonNullElse(e.getMessage(), "the connection to PostgreSQL was closed"),
                    e);
        } finally {
            timedOut.cancel(false);
        }
    }

    /** The first column. */
    public List<String> values(String sql) {
        return rows(sql).stream().map(List::getFirst).toList();
    }

    /** Empty if there is no row. */
    public String value(String sql) {
        return values(sql).stream().findFirst().orElse("");
    }

    public boolean holds(String condition) {
        return value("SELECT " + condition).equals("t");
    }

    private List<List<String>> exchange(SocketChannel channel, byte[] request) throws IOException {
        Channels.newOutputStream(channel).write(request);
        List<List<String>> rows = new ArrayList<>();
        for (byte type = 0; type != 'Z'; ) {
            ByteBuffer head = read(channel, 1 + Integer.BYTES);
            type = head.get();
            ByteBuffer body = read(channel, head.getInt() - Integer.BYTES);
            if (type == 'D') {
                rows.add(Stream.generate(() -> column(body))
                        .limit(body.getShort())
                        .toList());
            } else if (type == 'E') {
                close();
                String fields = "\0" + StandardCharsets.UTF_8.decode(body);
                throw new PostgresException(field(fields, 'M'), field(fields, 'C'), null);
            }
        }
        return rows;
    }

    private static String field(String errorResponse, char type) {
        return errorResponse.replaceFirst("(?s).*?\0" + type + "([^\0]*).*", "$1");
    }

    private static String column(ByteBuffer row) {
        byte[] value = new byte[Math.clamp(row.getInt(), 0, row.remaining())];
        row.get(value);
        return new String(value, StandardCharsets.UTF_8);
    }

    private static ByteBuffer read(SocketChannel channel, int length) throws IOException {
        if (length < 0 || length > MESSAGE_BYTES_MAX) {
            throw new IOException("PostgreSQL sent a message of " + length + " bytes");
        }
        ByteBuffer buffer = ByteBuffer.allocate(length);
        while (buffer.hasRemaining()) {
            if (channel.read(buffer) < 0) {
                throw new EOFException();
            }
        }
        return buffer.flip();
    }

    @Override
    public void close() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
