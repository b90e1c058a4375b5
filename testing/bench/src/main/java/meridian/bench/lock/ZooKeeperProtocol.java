package meridian.bench.lock;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.CallObserver;
import meridian.bench.FirstWrite;
import meridian.bench.Lines;
import meridian.bench.Protocol;
import meridian.bench.RunningSystem;
import org.apache.curator.framework.CuratorFramework;

/** ZooKeeper's own protocol, and its {@code srvr} command, which reports a node's mode. */
record ZooKeeperProtocol(Ticker ticker) implements Protocol {
    private static final Duration SESSION_WAIT_MAX = Duration.ofSeconds(2);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    private static final int RESPONSE_BYTES_MAX = 1 << 16;
    private static final String MODE_PREFIX = "Mode: ";

    /** A client that comes too early waits up to a second before it tries again, so it comes when the node serves. */
    @Override
    public void awaitFirstWrite(RunningSystem running) {
        Address requested = running.endpoints().getFirst();
        FirstWrite.await(running, requested, () -> attempt(requested), ticker);
    }

    private static Optional<String> attempt(Address endpoint) {
        try {
            String response = request(endpoint);
            if (mode(response).isEmpty()) {
                return Optional.of(response.strip());
            }
            try (CuratorFramework client = CuratorLibrary.open(endpoint, SESSION_WAIT_MAX)) {
                client.create().orSetData().forPath("/bench");
                return Optional.empty();
            }
        } catch (Exception e) { // Curator's methods declare that they throw anything.
            return Optional.of(CallObserver.reason(e));
        }
    }

    @Override
    public Address leader(List<Address> endpoints) {
        return endpoints.stream()
                .filter(ZooKeeperProtocol::leads)
                .findFirst()
                .orElseThrow(() -> new BenchFailure("None of " + endpoints + " reports that it is the leader."));
    }

    private static boolean leads(Address endpoint) {
        try {
            return mode(request(endpoint)).equals(Optional.of("leader"));
        } catch (IOException e) {
            throw new BenchFailure(endpoint + " does not report its mode: " + e.getMessage(), e);
        }
    }

    private static String request(Address endpoint) throws IOException {
        try (Socket socket = new Socket()) {
            int wait = (int) RESPONSE_TIMEOUT.toMillis();
            socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), wait);
            socket.setSoTimeout(wait);
            socket.getOutputStream().write("srvr".getBytes(US_ASCII));
            return new String(socket.getInputStream().readNBytes(RESPONSE_BYTES_MAX), US_ASCII);
        }
    }

    /** A node's mode, {@code leader} or {@code follower}; empty while it does not serve. */
    static Optional<String> mode(String response) {
        return Lines.behind(MODE_PREFIX, response.lines());
    }
}
