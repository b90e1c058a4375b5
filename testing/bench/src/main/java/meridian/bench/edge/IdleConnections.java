package meridian.bench.edge;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Address;
import meridian.bench.BenchFailure;
import meridian.bench.Drill;
import meridian.bench.RunningSystem;
import meridian.bench.process.ProcessMemory;
import meridian.bench.report.Measure;

/**
 * Measures the memory per idle connection, with thousands of clients that send one request each. It runs first, because
 * a process keeps and reuses the memory that it needed under load.
 *
 * @param before how many connect earlier, to exclude one-time allocations
 */
record IdleConnections(Measure measure, int before, int connections) implements Drill {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    private static final String HEAD_END = "\r\n\r\n";

    @Override
    public boolean comesFirst() {
        return true;
    }

    @Override
    public double run(RunningSystem running, Address leader) {
        List<Socket> idle = new ArrayList<>();
        try {
            connect(before, leader, idle);
            long bytesBefore = ProcessMemory.bytes(running.processIds());
            connect(connections, leader, idle);
            long bytesAfter = ProcessMemory.bytes(running.processIds());
            for (Socket socket : idle) {
                request(socket); // One that was closed meanwhile took no memory.
            }
            return (bytesAfter - bytesBefore) / 1024.0 / connections;
        } catch (IOException e) {
            throw new BenchFailure(
                    "With " + idle.size() + " idle connections: " + e.getMessage()
                            + ". See `ulimit -n`, which the gateway inherits.",
                    e);
        } finally {
            idle.forEach(IdleConnections::close);
        }
    }

    private static void connect(int count, Address gateway, List<Socket> idle) throws IOException {
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket(gateway.host(), gateway.port());
            idle.add(socket);
            request(socket);
        }
    }

    /** Sends a HEAD request. */
    private static void request(Socket socket) throws IOException {
        socket.setSoTimeout((int) RESPONSE_TIMEOUT.toMillis());
        String request = "HEAD " + Origin.SMALL + " HTTP/1.1\r\nHost: origin" + HEAD_END;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        InputStream response = socket.getInputStream();
        byte[] bytes = new byte[4096];
        StringBuilder head = new StringBuilder();
        while (!head.toString().endsWith(HEAD_END)) {
            int count = response.read(bytes);
            if (count < 0) {
                throw new IOException("the gateway closed one of them");
            }
            head.append(new String(bytes, 0, count, StandardCharsets.ISO_8859_1));
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new BenchFailure("Cannot close a connection: " + e.getMessage(), e);
        }
    }
}
