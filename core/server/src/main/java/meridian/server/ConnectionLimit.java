package meridian.server;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeSet;
import meridian.base.AddressBlock;
import meridian.base.Limit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A port's connection limit, in total and per client. At the limit, a new connection evicts the oldest one that has not
 * sent a request yet, of the client with the most such connections: so idle connections cannot exhaust the port.
 */
public final class ConnectionLimit {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

    private final Map<AddressBlock, Client> clients = new HashMap<>();

    /** Clients with silent connections, sorted by ascending count. */
    private final TreeSet<Client> silent = new TreeSet<>(Comparator.<Client>comparingInt(client -> client.silent.size())
            .thenComparingLong(client -> client.block.prefix()));

    private Limit limit;
    private int perClientMax = Integer.MAX_VALUE;
    private int count;
    private long refused;
    private boolean isFull;

    public ConnectionLimit(Limit limit) {
        this.limit = limit;
    }

    /** Takes effect immediately, but closes no connection. */
    public synchronized void change(Limit next, int nextPerClient) {
        limit = next;
        perClientMax = nextPerClient;
    }

    private static final class Client {
        private final AddressBlock block;
        private final LinkedHashSet<Connection> silent = new LinkedHashSet<>();
        private int connections;

        Client(AddressBlock block) {
            this.block = block;
        }
    }

    /** A connection's place within the limit. */
    public final class Connection {
        private final Channel channel;
        private Client client;
        private volatile boolean isSilent = true;
        private boolean isOver;

        private Connection(Channel channel, Client client) {
            this.channel = channel;
            this.client = client;
        }

        /** Protects the connection from eviction, because it has sent a valid request. */
        public void requested() {
            if (isSilent) {
                synchronized (ConnectionLimit.this) {
                    speak(this);
                }
            }
        }

        /**
         * Attributes it to the client behind a trusted proxy.
         *
         * @return false if that client is at its limit
         */
        public boolean isOf(InetAddress other) {
            synchronized (ConnectionLimit.this) {
                return isOver || move(this, AddressBlock.of(other));
            }
        }
    }

    /** Counts a connection until it closes. Returns null if it is over the limit; the caller then closes it. */
    public @Nullable Connection admit(Channel channel) {
        AddressBlock block = channel.remoteAddress() instanceof InetSocketAddress remote && remote.getAddress() != null
                ? AddressBlock.of(remote.getAddress())
                : AddressBlock.UNKNOWN;
        return admit(channel, block, false);
    }

    /** Admits the connection of a trusted proxy, to which the limit per client does not apply. */
    public @Nullable Connection admitProxy(Channel channel) {
        return admit(channel, AddressBlock.UNKNOWN, true);
    }

    private @Nullable Connection admit(Channel channel, AddressBlock block, boolean isProxy) {
        Connection connection;
        Connection givesWay = null;
        synchronized (this) {
            Client client = clients.get(block);
            if (!isProxy && client != null && client.connections >= perClientMax) {
                refused++;
                return null;
            }
            if (count >= limit.max()) {
                warn();
                givesWay = silent.isEmpty() ? null : silent.last().silent.getFirst();
                if (givesWay == null) {
                    refused++;
                    return null;
                }
                remove(givesWay);
            }
            connection = add(channel, block);
        }
        if (givesWay != null) {
            givesWay.channel.close();
        }
        channel.closeFuture().addListener(_ -> closed(connection));
        return connection;
    }

    /** The warning is repeated only after the count has dropped substantially. */
    private void warn() {
        if (!isFull) {
            isFull = true;
            LOG.warn("{} connections are open, and new ones evict silent ones: raise {}", count, limit.name());
        }
    }

    private Connection add(Channel channel, AddressBlock block) {
        Client client = clients.computeIfAbsent(block, Client::new);
        Connection connection = new Connection(channel, client);
        count++;
        client.connections++;
        listen(connection);
        return connection;
    }

    /** Waits for the connection's first request. */
    private void listen(Connection connection) {
        Client client = connection.client;
        silent.remove(client);
        client.silent.add(connection);
        silent.add(client);
    }

    private boolean move(Connection connection, AddressBlock block) {
        Client client = clients.computeIfAbsent(block, Client::new);
        if (client.connections >= perClientMax) {
            refused++;
            return false;
        }
        boolean wasSilent = connection.isSilent;
        speak(connection);
        leave(connection.client);
        connection.client = client;
        client.connections++;
        if (wasSilent) {
            connection.isSilent = true;
            listen(connection);
        }
        return true;
    }

    private synchronized void closed(Connection connection) {
        // An evicted connection was already removed.
        if (!connection.isOver) {
            remove(connection);
        }
    }

    private void remove(Connection connection) {
        speak(connection);
        connection.isOver = true;
        count--;
        isFull &= count >= limit.max() / 2;
        leave(connection.client);
    }

    private void leave(Client client) {
        client.connections--;
        if (client.connections == 0) {
            clients.remove(client.block);
        }
    }

    private void speak(Connection connection) {
        if (connection.isSilent) {
            connection.isSilent = false;
            silent.remove(connection.client);
            connection.client.silent.remove(connection);
            if (!connection.client.silent.isEmpty()) {
                silent.add(connection.client);
            }
        }
    }

    public synchronized int count() {
        return count;
    }

    /** Returns the number of refused connections. */
    public synchronized long refused() {
        return refused;
    }
}
