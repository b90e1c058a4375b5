package meridian.edge.cdn;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An origin that records its requests, and sends exactly the bytes that a test wants. */
final class ScriptedOrigin implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 2_000, InetAddress.getLoopbackAddress());
    private final List<Message> requests = new CopyOnWriteArrayList<>();
    private volatile Script script = (_, out) -> out.send(404, "");

    interface Script {
        void respond(Message request, Output out) throws IOException, InterruptedException;
    }

    /** @param number of the request, from 1 */
    record Output(OutputStream stream, int number) {
        void send(int status, String body, String... headers) throws IOException {
            send(status, body.getBytes(StandardCharsets.UTF_8), headers);
        }

        void send(int status, byte[] body, String... headers) throws IOException {
            head(
                    status,
                    Stream.concat(Stream.of("Content-Length: " + body.length), Stream.of(headers))
                            .toArray(String[]::new));
            stream.write(body);
        }

        void head(int status, String... headers) throws IOException {
            write("HTTP/1.1 " + status + " Status\r\n"
                    + Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining()) + "\r\n");
        }

        /** An empty one ends the body. */
        void chunk(String text) throws IOException {
            write(Integer.toHexString(text.length()) + "\r\n" + text + "\r\n");
        }

        void write(String text) throws IOException {
            stream.write(text.getBytes(StandardCharsets.ISO_8859_1));
        }

        /** Honors a range of the form {@code bytes=FIRST-LAST}. */
        void sendRange(Message request, byte[] content, String... headers) throws IOException {
            List<String> all = new ArrayList<>(List.of(headers));
            all.add("Accept-Ranges: bytes");
            if (!request.has("range")) {
                send(200, content, all.toArray(String[]::new));
                return;
            }
            String[] range =
                    request.header("range").substring("bytes=".length()).split("-", -1);
            all.add("Content-Range: bytes " + range[0] + "-" + range[1] + "/" + content.length);
            send(
                    206,
                    Arrays.copyOfRange(content, Integer.parseInt(range[0]), Integer.parseInt(range[1]) + 1),
                    all.toArray(String[]::new));
        }
    }

    ScriptedOrigin() throws IOException {
        Thread.startVirtualThread(() -> {
            try {
                while (!server.isClosed()) {
                    Socket socket = server.accept();
                    Thread.startVirtualThread(() -> serve(socket));
                }
            } catch (IOException _) {
                // Closed.
            }
        });
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(socket.getInputStream());
            for (Message head = Message.readHead(in); head != null; head = Message.readHead(in)) {
                Message request = head.readBody(in);
                int number;
                synchronized (requests) {
                    requests.add(request);
                    number = requests.size();
                }
                script.respond(request, new Output(socket.getOutputStream(), number));
            }
        } catch (IOException | InterruptedException _) {
            // The gateway closed the connection, or the script wants it closed.
        }
    }

    void script(Script next) {
        script = next;
    }

    /** Each response's body is {@code v} and the number of its request. */
    void respondWith(String... headers) {
        script((_, out) -> out.send(200, "v" + out.number(), headers));
    }

    List<Message> requests() {
        return List.copyOf(requests);
    }

    int count() {
        return requests.size();
    }

    Message last() {
        return requests.getLast();
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
