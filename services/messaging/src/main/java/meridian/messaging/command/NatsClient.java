package meridian.messaging.command;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.messaging.route.Message;
import meridian.messaging.route.Subject;
import meridian.server.Json;

/** A minimal blocking NATS client. An {@code -ERR} of the server is an {@link IOException}. */
public final class NatsClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final Queue<Message> received = new ArrayDeque<>();
    private int subscriptions;

    private NatsClient(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream());
        this.out = new BufferedOutputStream(socket.getOutputStream());
    }

    /** @param secret a password or a token; both may be empty */
    public static NatsClient connect(Address server, Optional<SSLSocketFactory> tls, String user, String secret)
            throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(server.host(), server.port()), (int) TIMEOUT.toMillis());
            plain.setSoTimeout((int) TIMEOUT.toMillis());
            plain.setTcpNoDelay(true);
            if (readLine(plain.getInputStream()).contains("\"tls_required\":true") != tls.isPresent()) {
                throw new IOException(tls.isPresent() ? "it does not offer TLS" : "it requires TLS");
            }
            NatsClient client = new NatsClient(tls.isPresent() ? secure(plain, server, tls.get()) : plain);
            client.send("CONNECT "
                    + Json.object()
                            .put("name", "meridian")
                            .put("verbose", false)
                            .put("headers", true)
                            .put("no_responders", true)
                            .put("user", user)
                            .put("pass", secret));
            client.flush();
            return client;
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    private static Socket secure(Socket plain, Address server, SSLSocketFactory factory) throws IOException {
        SSLSocket socket = (SSLSocket) factory.createSocket(plain, server.host(), server.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    /** @param queue may be empty */
    public void subscribe(String pattern, String queue) throws IOException {
        send("SUB " + pattern + " " + queue + " " + ++subscriptions);
        flush();
    }

    /** It is buffered until the next call that waits. */
    public void publish(Message message) throws IOException {
        send("HPUB " + message.subject() + " " + message.reply() + " " + message.headerLength() + " "
                + message.length());
        out.write(message.buffer().array(), message.offset(), message.length());
        send("");
    }

    /** Returns when the server has processed all that was sent. */
    public void flush() throws IOException {
        send("PING");
        String operation;
        do {
            operation = read(TIMEOUT);
        } while (!operation.equals("PONG"));
    }

    /** @param timeout zero for none */
    public Message next(Duration timeout) throws IOException {
        while (received.isEmpty()) {
            read(timeout);
        }
        return received.remove();
    }

    private String read(Duration timeout) throws IOException {
        out.flush();
        socket.setSoTimeout((int) timeout.toMillis());
        String line = readLine(in);
        List<String> words = List.of(line.split(" ", -1));
        switch (words.getFirst()) {
            case "MSG" -> receive(words, 1);
            case "HMSG" -> receive(words, 2);
            case "PING" -> send("PONG");
            case "-ERR" -> throw new IOException(line.replaceAll("^-ERR '|'$", ""));
            default -> {}
        }
        return words.getFirst();
    }

    private void receive(List<String> words, int sizes) throws IOException {
        byte[] content = in.readNBytes(Integer.parseInt(words.getLast()));
        readLine(in);
        received.add(new Message(
                Subject.of(words.get(1)),
                words.size() - sizes > 3 ? Subject.of(words.get(3)) : Subject.NONE,
                Bytes.wrap(content),
                0,
                sizes == 2 ? Integer.parseInt(words.get(words.size() - 2)) : 0,
                content.length));
    }

    private void send(String line) throws IOException {
        out.write(Bytes.utf8(line + "\r\n").array());
    }

    private static String readLine(InputStream from) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = from.read(); next != '\n'; next = from.read()) {
            if (next < 0) {
                throw new EOFException("the server has closed the connection");
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.UTF_8).stripTrailing();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
