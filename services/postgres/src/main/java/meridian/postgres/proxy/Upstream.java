package meridian.postgres.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import meridian.component.NodeContext;
import meridian.postgres.catalog.Database;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.PostgresException;
import meridian.server.Tasks;

/** The socket through which a replica reaches the primary of one epoch. Once it is closed, that primary gets no more acknowledgements. */
public final class Upstream implements AutoCloseable {
    private final ChannelGroup channels = Backends.newGroup();
    private final Backends backends;
    private final String primary;
    private final Backends.Request request;

    public Upstream(NodeContext node, Backends backends, Database database, DataDirectory data) {
        this.backends = backends;
        this.primary = database.topology().primary().orElseThrow().node();
        this.request =
                new Backends.Request(database.id(), database.topology().epoch(), Backends.Purpose.REPLICATION, null);
        data.shell()
                .runUnconfined(
                        "rm -f \"$HOME/$1\"",
                        String.valueOf(data.upstreamSocket().getFileName()));
        ChannelFuture bound = node.loops().listen(data.upstreamSocket(), new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel replica) {
                channels.add(replica);
                Tasks.run(() -> relay(replica)).exceptionally(_ -> {
                    replica.close();
                    return null;
                });
            }
        });
        channels.add(bound.channel());
        PostgresException.await(bound);
        data.shell().grant(data.upstreamSocket());
    }

    public long epoch() {
        return request.epoch();
    }

    private void relay(Channel replica) {
        try {
            replica.pipeline().addLast(backends.connect(replica, primary, request));
            replica.config().setAutoRead(true);
        } catch (PostgresException e) {
            Handshake.refuse(
                    replica,
                    SqlState.CANNOT_CONNECT_NOW,
                    "cannot reach the primary on " + primary + ": " + e.getMessage());
        }
    }

    @Override
    public void close() {
        channels.close().awaitUninterruptibly();
    }
}
