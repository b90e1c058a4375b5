package meridian.kafka.patch;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import meridian.access.Caller;
import meridian.kafka.security.AllowedClients;
import meridian.kafka.security.BrokerContext;
import meridian.kafka.security.RoleAuthorizer;
import meridian.server.PatchedLibrary;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.Authenticator;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Limits and closes the connections of clients, for which Kafka has no plug-in. It replaces a private field of Kafka's selectors:
 * with a version of Kafka that lacks the field the broker does not start.
 */
public final class ClientGuard {
    /** For a client without any permission on Kafka's resources. */
    public static final int UNTRUSTED_REQUEST_BYTES_MAX = 16 << 10;

    private static final int UNTRUSTED_CONNECTIONS_MAX = 1_000;

    /** What an incomplete request must grow by between two checks, while request memory is scarce. */
    private static final int PROGRESS_BYTES_MIN = 256 << 10;

    private static final Field CHANNEL_BUILDER = PatchedLibrary.field(Selector.class, "channelBuilder");
    private static final Field TRANSPORT = PatchedLibrary.field(KafkaChannel.class, "transportLayer");
    private static final Field AUTHENTICATORS = PatchedLibrary.field(KafkaChannel.class, "authenticatorCreator");

    /** The connection whose SASL exchange the network thread is in. */
    private static final ScopedValue<Connection> AUTHENTICATING = ScopedValue.newInstance();

    private final BrokerContext context;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final SequencedSet<Connection> untrusted = new LinkedHashSet<>();
    private volatile boolean refusesAll;
    private volatile AllowedClients allowed = AllowedClients.ALL;

    public ClientGuard(BrokerContext context) {
        this.context = context;
    }

    /** To be called before the selector's thread starts. */
    public void install(Selector selector) {
        PatchedLibrary.write(CHANNEL_BUILDER, selector, new Builder(PatchedLibrary.read(CHANNEL_BUILDER, selector)));
    }

    /** Checks the password or token of the connection that this thread is authenticating. */
    public static Optional<Caller> login(String name, String secret) {
        return AUTHENTICATING.get().login(name, secret);
    }

    /** Closes connections whose password was changed, whose user was deleted, or whose token was revoked or has expired. */
    public void closeRevoked() {
        connections.stream().filter(Connection::isRevoked).forEach(Connection::disconnect);
    }

    /** Closes all connections, and each new one, until it is called with false. */
    public void refuseAll(boolean refuses) {
        refusesAll = refuses;
        if (refuses) {
            connections.forEach(Connection::disconnect);
        }
    }

    /** Closes each new connection from another machine. */
    public void allow(AllowedClients clients) {
        allowed = clients;
    }

    /** Kafka allocates a request's announced size at once, so a few silent clients could take all request memory. */
    public void closeStalled() {
        // Closing one frees memory, which must not change the result for the others.
        connections.stream().filter(Connection::isStalled).toList().forEach(Connection::disconnect);
    }

    /**
     * The oldest untrusted connection is closed, so that such connections never reach Kafka's {@code max.connections}.
     */
    private synchronized void add(Connection connection) {
        connections.add(connection);
        untrusted.add(connection);
        if (untrusted.size() > UNTRUSTED_CONNECTIONS_MAX) {
            untrusted.removeFirst().disconnect();
        }
    }

    private synchronized void removeUntrusted(Connection connection) {
        untrusted.remove(connection);
    }

    private final class Builder implements ChannelBuilder {
        private final ChannelBuilder original;

        Builder(ChannelBuilder original) {
            this.original = original;
        }

        @Override
        public KafkaChannel buildChannel(
                String id, SelectionKey key, int receiveBytesMax, MemoryPool pool, ChannelMetadataRegistry metadata) {
            KafkaChannel built = original.buildChannel(id, key, receiveBytesMax, pool, metadata);
            Connection connection = new Connection(built, (SocketChannel) key.channel(), receiveBytesMax, pool);
            add(connection);
            if (refusesAll || context.restoring().all() || !allowed.contains(built.socketAddress())) {
                connection.disconnect();
            }
            return connection.channel;
        }

        @Override
        public void configure(Map<String, ?> configs) {
            original.configure(configs);
        }

        @Override
        public void close() {
            original.close();
        }
    }

    /**
     * One client connection. It is its channel's memory pool, because Kafka calls the pool as soon as a request's size
     * is known.
     */
    private final class Connection implements MemoryPool {
        private final SocketChannel socket;
        private final MemoryPool pool;
        private final KafkaChannel channel;
        private volatile @Nullable Caller loggedIn;
        private boolean trusted;

        // As of the last check for stalled requests.
        private @Nullable NetworkReceive lastReceive;
        private int lastBytesRead;
        private boolean memoryWasScarce;

        Connection(KafkaChannel built, SocketChannel socket, int receiveBytesMax, MemoryPool pool) {
            this.socket = socket;
            this.pool = pool;
            TransportLayer transport = PatchedLibrary.read(TRANSPORT, built);
            Supplier<Authenticator> authenticators = PatchedLibrary.read(AUTHENTICATORS, built);
            this.channel =
                    new KafkaChannel(
                            built.id(),
                            transport,
                            authenticators,
                            receiveBytesMax,
                            this,
                            built.channelMetadataRegistry()) {
                        @Override
                        public void prepare() throws IOException {
                            ScopedValue.where(AUTHENTICATING, Connection.this).call(() -> {
                                super.prepare();
                                return true;
                            });
                        }

                        // While access control is off, a login proves nothing.
                        @Override
                        public KafkaPrincipal principal() {
                            Caller caller = loggedIn;
                            if (caller instanceof Caller.Anonymous) {
                                return KafkaPrincipal.ANONYMOUS;
                            }
                            String user = caller == null ? "" : Caller.nameOf(caller);
                            return user.isEmpty()
                                    ? super.principal()
                                    : new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
                        }

                        @Override
                        public void close() throws IOException {
                            connections.remove(Connection.this);
                            removeUntrusted(Connection.this);
                            super.close();
                        }
                    };
        }

        Optional<Caller> login(String name, String secret) {
            Optional<Caller> caller = context.login(
                            name, secret, channel.socketAddress().getHostAddress())
                    .exceptionally(_ -> {
                        // SASL has no temporary error. Clients give up after a refusal, but retry after a disconnect.
                        disconnect();
                        return Optional.empty();
                    })
                    .join();
            caller.ifPresent(each -> loggedIn = each);
            caller.ifPresent(this::trustIfPermitted);
            return caller;
        }

        boolean isRevoked() {
            Caller caller = loggedIn;
            return caller != null && context.authorizer(caller).login().isPresent();
        }

        /** Reads the network thread's state without a lock: an old value only delays the result. */
        boolean isStalled() {
            NetworkReceive receive = channel.currentReceive();
            ByteBuffer buffer = receive == null ? null : receive.payload();
            boolean memoryIsScarce = pool.availableMemory() < pool.size() / 2;
            boolean stalled = (memoryIsScarce || memoryWasScarce)
                    && buffer != null
                    && Objects.equals(receive, lastReceive)
                    && buffer.position() - lastBytesRead < PROGRESS_BYTES_MIN;
            lastReceive = buffer == null ? null : receive;
            lastBytesRead = buffer == null ? 0 : buffer.position();
            memoryWasScarce = memoryIsScarce;
            return stalled;
        }

        /** Thread-safe: the network thread reads EOF and cleans up. */
        void disconnect() {
            try {
                socket.shutdownInput().shutdownOutput();
            } catch (IOException _) {
                // It is closed already.
            }
        }

        @Override
        public @Nullable ByteBuffer tryAllocate(int bytes) {
            boolean large = bytes > UNTRUSTED_REQUEST_BYTES_MAX;
            boolean permitted = (trusted && !large)
                    || trustIfPermitted(RoleAuthorizer.caller(channel.principal(), channel.socketAddress()));
            if (large && !permitted) {
                throw new InvalidReceiveException("A client without permissions sent a request of " + bytes + " bytes");
            }
            return pool.tryAllocate(bytes);
        }

        /** Returns whether the caller has any permission on Kafka's resources. */
        private boolean trustIfPermitted(Caller caller) {
            boolean permitted = RoleAuthorizer.KINDS.stream().anyMatch(context.authorizer(caller)::hasAny);
            if (permitted && !trusted) {
                trusted = true;
                removeUntrusted(this);
            }
            return permitted;
        }

        @Override
        public void release(ByteBuffer buffer) {
            pool.release(buffer);
        }

        @Override
        public long size() {
            return pool.size();
        }

        @Override
        public long availableMemory() {
            return pool.availableMemory();
        }

        @Override
        public boolean isOutOfMemory() {
            return pool.isOutOfMemory();
        }
    }
}
