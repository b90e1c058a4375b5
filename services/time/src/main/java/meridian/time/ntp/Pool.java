package meridian.time.ntp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import meridian.base.Address;
import org.jspecify.annotations.Nullable;

/** An NTP pool: a name that resolves to many, changing servers. */
final class Pool {
    static final Lookup DNS = host -> List.of(InetAddress.getAllByName(host));

    /** How many servers that denied access are remembered. */
    static final int REFUSED_MOST = 64;

    private final Address address;
    private final Lookup lookup;
    private final Set<InetAddress> taken;
    private final Queue<InetAddress> free = new ArrayDeque<>();
    private final Queue<InetAddress> refused = new ArrayDeque<>();

    /** @param taken the servers in use by all pools, so that none has two votes; thread-safe */
    Pool(Address address, Lookup lookup, Set<InetAddress> taken) {
        this.address = address;
        this.lookup = lookup;
        this.taken = taken;
    }

    /** Resolves a name. */
    @FunctionalInterface
    interface Lookup {
        List<InetAddress> addresses(String host) throws UnknownHostException;
    }

    /** A server that is not in use yet. Concurrent callers wait for a lookup in progress. */
    synchronized InetSocketAddress take() throws IOException {
        InetAddress server = next();
        if (server == null) {
            lookup();
            server = next();
        }
        if (server == null) {
            throw new IOException(address.host() + " has no other servers at the moment");
        }
        return new InetSocketAddress(server, address.port());
    }

    private @Nullable InetAddress next() {
        InetAddress server = free.poll();
        while (server != null && !taken.add(server)) {
            server = free.poll();
        }
        return server;
    }

    private void lookup() throws IOException {
        try {
            free.addAll(lookup.addresses(address.host()));
        } catch (UnknownHostException e) {
            throw new IOException("no address is known for " + address.host(), e);
        }
    }

    /** Replaces a bad server, which may be used again later; returns the same if there is no other. */
    synchronized InetSocketAddress replace(InetSocketAddress server) {
        try {
            InetSocketAddress other = take();
            taken.remove(server.getAddress());
            return other;
        } catch (IOException e) {
            return server;
        }
    }

    /** Never uses this server again. */
    synchronized void refuse(InetSocketAddress server) {
        refused.add(server.getAddress());
        if (refused.size() > REFUSED_MOST) {
            taken.remove(refused.remove());
        }
    }
}
