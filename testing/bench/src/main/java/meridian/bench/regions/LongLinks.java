package meridian.bench.regions;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.bench.BenchFailure;

/** Proxies in front of etcd's peer ports that add the latency between their regions. */
public final class LongLinks implements AutoCloseable {
    public static final List<String> REGIONS = List.of("eu", "us", "ap");
    public static final String ROUND_TRIPS = "eu-us=80,us-ap=150,eu-ap=220";

    private static final int[][] ONE_WAY_MILLIS = {{0, 40, 110}, {40, 0, 75}, {110, 75, 0}};
    private static final int BUFFER = 64 << 10;

    private final List<Address> advertised;
    private final List<ServerSocket> listeners = new ArrayList<>();

    LongLinks(List<Address> advertised) {
        this.advertised = advertised;
    }

    private interface Io {
        void run() throws IOException;
    }

    private static Runnable untilClosed(Io work) {
        return () -> {
            try {
                work.run();
            } catch (IOException _) {
                // One of the two ends is gone.
            }
        };
    }

    /** @param real where the member listens */
    void open(int member, Address real) {
        try {
            ServerSocket listener =
                    new ServerSocket(advertised.get(member).port(), 0, InetAddress.getLoopbackAddress());
            listeners.add(listener);
            Thread.startVirtualThread(untilClosed(() -> {
                while (true) {
                    Socket caller = listener.accept();
                    Thread.startVirtualThread(untilClosed(() -> serve(caller, member, real)));
                }
            }));
        } catch (IOException e) {
            throw new BenchFailure("Cannot listen for etcd's peers: " + e.getMessage(), e);
        }
    }

    /** A member names its own address in its first request. Probes do not, and are closed before they could carry anything else. */
    private void serve(Socket caller, int member, Address real) throws IOException {
        try (caller;
                Socket called = new Socket(real.host(), real.port())) {
            byte[] first = read(caller);
            String head = new String(first, StandardCharsets.ISO_8859_1);
            int millis = IntStream.range(0, advertised.size())
                    .filter(i -> head.contains("http://" + advertised.get(i)))
                    .map(i -> ONE_WAY_MILLIS[i][member])
                    .max()
                    .orElse(0);
            byte[] request = millis > 0
                    ? first
                    : head.replaceFirst("\r\n", "\r\nConnection: close\r\n").getBytes(StandardCharsets.ISO_8859_1);
            Thread.startVirtualThread(untilClosed(() -> pump(request, caller, called, millis)));
            pump(read(called), called, caller, millis);
        }
    }

    /** Relays one connection as if the two ends were a round trip apart, which also delays the TCP handshake. */
    public static void relay(Socket caller, Address target, int roundTripMillis) {
        Thread.startVirtualThread(untilClosed(() -> {
            try (caller;
                    Socket called = new Socket(target.host(), target.port())) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(roundTripMillis));
                Thread.startVirtualThread(untilClosed(() -> pump(read(caller), caller, called, roundTripMillis / 2)));
                pump(read(called), called, caller, roundTripMillis / 2);
            }
        }));
    }

    private static void pump(byte[] first, Socket from, Socket to, int millis) throws IOException {
        try (to;
                ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor()) {
            to.setTcpNoDelay(true);
            for (byte[] next = first; next.length > 0; next = read(from)) {
                byte[] piece = next;
                later.schedule(untilClosed(() -> to.getOutputStream().write(piece)), millis, TimeUnit.MILLISECONDS);
            }
        }
    }

    private static byte[] read(Socket socket) throws IOException {
        byte[] buffer = new byte[BUFFER];
        return Arrays.copyOf(buffer, Math.max(0, socket.getInputStream().read(buffer)));
    }

    @Override
    public void close() {
        listeners.forEach(listener -> untilClosed(listener::close).run());
    }
}
