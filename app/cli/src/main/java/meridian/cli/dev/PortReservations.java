package meridian.cli.dev;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Randomness;
import meridian.command.Failure;
import meridian.server.PortOwner;

/**
 * Chooses TCP ports for a node that binds them a moment later. Processes that start side by side would find the same
 * ports free, so each holds the UDP port of the same number as a lock.
 */
final class PortReservations implements AutoCloseable {
    /** Below the ephemeral ports, which outgoing connections take at any time. */
    private static final int FIRST = 20_000;

    private static final int RANGE = 12_000;
    private static final int ATTEMPTS_MAX = 1_000;

    /**
     * The node may bind the UDP port on its own address, and macOS has no second loopback address. Every system can bind a multicast
     * address. Nothing is sent to it.
     */
    private static final InetAddress LOCK_ADDRESS = InetAddress.ofLiteral("239.255.0.2");

    private final List<DatagramSocket> locks = new ArrayList<>();
    private final Randomness randomness;

    PortReservations(Randomness randomness) {
        this.randomness = randomness;
    }

    /** The first of consecutive free ports: the preferred ones if they are free. Port 0 prefers none. */
    int preferring(Address preferred, int count) {
        if (preferred.port() != 0 && reserve(preferred, count).isEmpty()) {
            return preferred.port();
        }
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            int port = FIRST + Math.floorMod(randomness.nextLong(), RANGE);
            if (reserve(new Address(preferred.host(), port), count).isEmpty()) {
                return port;
            }
        }
        throw new Failure("Found no free port on " + preferred.host() + ".");
    }

    /** @throws Failure if one of the ports is in use */
    int exactly(String name, Address first, int count) {
        reserve(first, count).ifPresent(taken -> {
            throw new Failure(PortOwner.refusal("--port " + name, taken, new IOException("it is reserved")));
        });
        return first.port();
    }

    /** Returns the first address that is not free. */
    private Optional<Address> reserve(Address first, int count) {
        for (int port = first.port(); port < first.port() + count; port++) {
            try (ServerSocket probe = new ServerSocket()) {
                locks.add(new DatagramSocket(port, LOCK_ADDRESS));
                // After the bind, so that it admits the node's wildcard socket but no other lock.
                locks.getLast().setReuseAddress(true);
                probe.setReuseAddress(true);
                probe.bind(new InetSocketAddress(first.host(), port));
            } catch (IOException _) {
                return Optional.of(new Address(first.host(), port));
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        locks.forEach(DatagramSocket::close);
    }
}
