package meridian.postgres.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.function.Function;
import meridian.base.NodeId;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.postgres.server.Login;
import meridian.postgres.server.PostgresException;
import meridian.server.RelayHandler;
import org.jspecify.annotations.Nullable;

/** Connects channels to PostgreSQL servers, on this node or another. */
public final class Backends {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int CLIENT_WINDOW = 512 << 10;
    private static final int REPLICATION_WINDOW = 8 << 20;

    private final NodeContext node;
    private final Function<Request, Backend> local;
    private final Tunnels tunnels;
    private final Rpc<Open, Boolean> open;

    public enum Purpose {
        READ_WRITE,
        READ_ONLY,
        CANCEL,
        REPLICATION,
        /** The connection goes to the node's PgBouncer instead of a server. */
        POOL
    }

    /**
     * @param database its id
     * @param login the role that has to exist, if any
     */
    public record Request(
            String database,
            long epoch,
            Purpose purpose,
            @Nullable Login login) {
        private int window() {
            return purpose == Purpose.REPLICATION ? REPLICATION_WINDOW : CLIENT_WINDOW;
        }
    }

    /** @param connections closed for good when the server may no longer serve the request */
    public record Backend(SocketAddress socket, ChannelGroup connections) {}

    private record Open(String from, long stream, Request request) {}

    /** @param local throws if this node's server or pool does not fit the request; may block */
    public Backends(NodeContext node, Function<Request, Backend> local) {
        this.node = node;
        this.local = local;
        this.tunnels = new Tunnels(node.links());
        this.open = node.cluster().rpc(Rpc.Spec.of("postgres-open", Open.class, Boolean.class), call -> {
            connectLocal(call.request, node.loops().next(), new ChannelInitializer<>() {
                @Override
                protected void initChannel(Channel server) {
                    server.pipeline()
                            .addLast(tunnels.open(call.stream, new NodeId(call.from), server, call.request.window()));
                }
            });
            return true;
        });
    }

    /** Returns a group that also closes the channels that are added after it was closed. */
    public static ChannelGroup newGroup() {
        return new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    }

    /** Closes tunnels whose other end is gone. Call it periodically, and when a link is lost. */
    public void probe() {
        tunnels.probe();
    }

    /**
     * Connects a client to a server, and blocks meanwhile. Returns the handler that relays what the client sends, for
     * the caller to add.
     */
    ChannelHandler connect(Channel client, String host, Request request) {
        String self = node.links().self().name();
        if (host.equals(self)) {
            Channel server = connectLocal(request, client.eventLoop(), new RelayHandler(client));
            client.closeFuture().addListener(_ -> Tunnels.closeAfterWrites(server));
            return new RelayHandler(server);
        }
        long stream = node.environment().randomness().nextLong();
        Tunnels.End end = tunnels.open(stream, new NodeId(host), client, request.window());
        try {
            PostgresException.await(open.call(new NodeId(host), new Open(self, stream, request), TIMEOUT));
            return end;
        } catch (PostgresException e) {
            end.discard();
            throw e;
        }
    }

    private Channel connectLocal(Request request, EventLoop loop, ChannelHandler handler) {
        Backend backend = local.apply(request);
        ChannelFuture connected = node.loops().connect(backend.socket, loop, handler);
        PostgresException.await(connected);
        backend.connections.add(connected.channel());
        return connected.channel();
    }
}
