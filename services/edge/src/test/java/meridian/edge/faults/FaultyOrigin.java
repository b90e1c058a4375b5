package meridian.edge.faults;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A server that echoes request ids, and simulates each kind of server failure. */
final class FaultyOrigin implements AutoCloseable {
    /** Other connections originate from 127.0.0.1, so none takes the port while this is down. */
    private static final String HOST = "127.0.0.2";

    private final Testimony testimony;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private volatile ServerSocket socket;
    private Thread accepting = Thread.currentThread();
    private volatile Mood mood = Mood.WELL;

    enum Mood {
        WELL,
        /** Responds late, but within all timeouts. */
        SLOW,
        /** Never responds. */
        SILENT,
        /** Resets connections in the middle of responses. */
        RESETTING,
        /** Responds with an overload error. */
        OVERLOADED
    }

    FaultyOrigin(Testimony testimony) throws IOException {
        this.testimony = testimony;
        this.socket = listen(0);
    }

    private ServerSocket listen(int port) throws IOException {
        ServerSocket listening = new ServerSocket();
        listening.setReuseAddress(true);
        listening.bind(new InetSocketAddress(HOST, port));
        accepting = Thread.startVirtualThread(() -> accept(listening));
        return listening;
    }

    private void accept(ServerSocket listening) {
        try {
            while (true) {
                Socket connection = listening.accept();
                connections.add(connection);
                Thread.startVirtualThread(() -> serve(connection));
            }
        } catch (IOException _) {
            // It was killed.
        }
    }

    String address() {
        return HOST + ":" + socket.getLocalPort();
    }

    void feel(Mood next) {
        mood = next;
    }

    /** Closes all connections and stops listening. */
    void kill() throws IOException {
        socket.close();
        try {
            // Only then the port is free.
            accepting.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        for (Socket connection : connections) {
            reset(connection);
        }
    }

    void restart() throws IOException {
        socket = listen(socket.getLocalPort());
    }

    private static void reset(Socket connection) throws IOException {
        connection.setSoLinger(true, 0);
        connection.close();
    }

    private void serve(Socket connection) {
        try (connection) {
            connection.setTcpNoDelay(true);
            Message.Reader in = new Message.Reader(new BufferedInputStream(connection.getInputStream()));
            for (Message.Head head = in.head(); !head.isEmpty(); head = in.head()) {
                String id = head.header("x-id");
                testimony.received(id);
                String received = TracedRequest.sum(in.body(head));
                if (!respond(connection, head, id, received)) {
                    return;
                }
            }
        } catch (IOException _) {
            // The gateway closed the connection, or the origin was killed.
        } finally {
            connections.remove(connection);
        }
    }

    private boolean respond(Socket connection, Message.Head head, String id, String received) throws IOException {
        byte[] response = TracedRequest.respond(id, Integer.parseInt(head.header("x-want")));
        String begin = "HTTP/1.1 200 OK\r\nx-id: " + id + "\r\nx-heard: " + received + "\r\ncontent-length: "
                + response.length + "\r\n\r\n";
        OutputStream out = connection.getOutputStream();
        switch (mood) {
            case WELL -> send(out, begin, response, response.length);
            case SLOW -> {
                Misfortune.last(Misfortune.DELAY);
                send(out, begin, response, response.length);
            }
            case SILENT -> {
                return connection.getInputStream().read() >= 0;
            }
            case RESETTING -> {
                send(out, begin, response, response.length / 2);
                reset(connection);
                return false;
            }
            case OVERLOADED -> send(out, "HTTP/1.1 503 No\r\ncontent-length: 0\r\n\r\n", response, 0);
        }
        return true;
    }

    private static void send(OutputStream out, String head, byte[] body, int length) throws IOException {
        byte[] begin = head.getBytes(StandardCharsets.US_ASCII);
        byte[] all = new byte[begin.length + length];
        System.arraycopy(begin, 0, all, 0, begin.length);
        System.arraycopy(body, 0, all, begin.length, length);
        out.write(all);
    }

    @Override
    public void close() throws IOException {
        kill();
    }
}
