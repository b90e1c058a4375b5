package meridian.bench.cache;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.FirstWrite;
import meridian.bench.Protocol;
import meridian.bench.RunningSystem;

/**
 * Control queries over the Redis protocol.
 *
 * @param offset of the cache's port from a system's endpoints
 */
record RedisProtocol(int offset, Ticker ticker) implements Protocol {
    private static final int SILENCE_MAX = 20_000;

    Address cache(Address endpoint) {
        return new Address(endpoint.host(), endpoint.port() + offset);
    }

    /** The primary's address. */
    Address cache(List<Address> endpoints) {
        return cache(leader(endpoints));
    }

    @Override
    public void awaitFirstWrite(RunningSystem running) {
        Address cache = cache(running.endpoints().getFirst());
        FirstWrite.await(running, cache, () -> attempt(cache, Request.SET.encode(0, 0), "+OK"), ticker);
    }

    /** Returns what went wrong, if the reply does not begin with this line. */
    static Optional<String> attempt(Address cache, byte[] command, String expected) {
        try (Socket socket = connect(cache)) {
            String response = request(socket, command).readLine();
            return expected.equals(response) ? Optional.empty() : Optional.of("it replied with " + response);
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    static Socket connect(Address cache) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), cache.port());
        socket.setSoTimeout(SILENCE_MAX);
        return socket;
    }

    private static BufferedReader request(Socket socket, byte[] command) throws IOException {
        socket.getOutputStream().write(command);
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    }

    @Override
    public Address leader(List<Address> endpoints) {
        Address first = endpoints.getFirst();
        if (endpoints.size() == 1) {
            return first;
        }
        try (Socket socket = connect(cache(first))) {
            // The numbers are the first slot, the last one, and the port of their primary.
            String port = request(socket, "CLUSTER SLOTS\r\n".getBytes(StandardCharsets.US_ASCII))
                    .lines()
                    .filter(line -> line.startsWith(":"))
                    .skip(2)
                    .findFirst()
                    .orElseThrow();
            return new Address(first.host(), Integer.parseInt(port.substring(1)) - offset);
        } catch (IOException | UncheckedIOException e) {
            throw new BenchFailure("The cache does not report its primary: " + e.getMessage(), e);
        }
    }
}
