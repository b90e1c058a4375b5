package meridian.cache.cli;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import meridian.base.Address;

/**
 * Minimal RESP client that returns replies as strings and lists. Each character is a byte, so keys and values are
 * binary-safe.
 */
public final class RespClient implements AutoCloseable {
    /** A nil reply. */
    public static final String NOTHING = "nil";

    private static final int SILENCE_MAX = 20_000;

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    public RespClient(int port) {
        this(SocketFactory.getDefault(), port);
    }

    /** @param sockets for example a TLS socket factory */
    public RespClient(SocketFactory sockets, int port) {
        this(sockets, new Address(InetAddress.getLoopbackAddress().getHostAddress(), port));
    }

    public RespClient(SocketFactory sockets, Address server) {
        this(connect(sockets, server));
    }

    private static Socket connect(SocketFactory sockets, Address server) {
        try {
            return sockets.createSocket(server.host(), server.port());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RespClient(Socket socket) {
        this.socket = socket;
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(SILENCE_MAX);
            in = new BufferedInputStream(socket.getInputStream());
            out = new BufferedOutputStream(socket.getOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Strings begin with their RESP type prefix. */
    public Object request(String... args) {
        send(args);
        return read();
    }

    public void send(String... args) {
        try {
            out.write(encode(List.of(args)));
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static byte[] encode(List<String> command) {
        StringBuilder request = new StringBuilder("*" + command.size() + "\r\n");
        command.forEach(word -> request.append('$')
                .append(word.length())
                .append("\r\n")
                .append(word)
                .append("\r\n"));
        return request.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    public Object read() {
        return read(in);
    }

    public static Object read(InputStream in) {
        try {
            int kind = in.read();
            String line = line(in);
            return switch (kind) {
                case '$', '=' -> {
                    int length = Integer.parseInt(line);
                    if (length < 0) {
                        yield NOTHING;
                    }
                    String text = new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
                    line(in);
                    yield "$" + text;
                }
                case '*', '~', '>' -> list(in, Integer.parseInt(line));
                case '%' -> list(in, Integer.parseInt(line) * 2);
                case '_' -> NOTHING;
                case -1 -> throw new IOException("the connection was closed");
                default -> (char) kind + line;
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Object list(InputStream in, int size) {
        if (size < 0) {
            return NOTHING;
        }
        List<Object> list = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            list.add(read(in));
        }
        return list;
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\r' && c >= 0; c = in.read()) {
            line.append((char) c);
        }
        in.read();
        return line.toString();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
