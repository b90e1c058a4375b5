package meridian.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.base.Limit;

/**
 * A TCP port for clients, with a connection limit and TLS whose files are reloaded. It is bound first and accepts connections
 * later, so that a component knows that it has its port before it starts anything else.
 */
public final class Listener implements AutoCloseable {
    private final Sockets sockets;
    private final Optional<ReloadedFiles<SslContext>> tls;
    private final ConnectionLimit limit;
    private final String host;
    private final Channel server;
    private volatile Consumer<Client> handler = client -> client.channel.close();

    /**
     * A connection whose TLS handshake is complete.
     *
     * @param certificateName the common name in the client's certificate
     * @param slot its place in the connection limit
     */
    public record Client(Channel channel, Optional<String> certificateName, ConnectionLimit.Connection slot) {}

    /** The message names the setting, and the process that has the port. */
    public static final class PortUnavailable extends UncheckedIOException {
        private PortUnavailable(String message, IOException cause) {
            super(message, cause);
        }
    }

    /**
     * @param sockets are closed with the listener, also if this fails
     * @param setting the address's name in the configuration
     * @throws PortUnavailable if the address cannot be bound
     */
    public Listener(
            Sockets sockets,
            String setting,
            Address address,
            Optional<ReloadedFiles<SslContext>> tls,
            int connectionsMax) {
        this.sockets = sockets;
        this.tls = tls;
        this.host = address.host();
        this.limit = new ConnectionLimit(new Limit("the connection limit of " + setting, connectionsMax));
        ChannelInitializer<Channel> initializer = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                admit(channel);
            }
        };
        try {
            this.server = sockets.listen(sockets.server(initializer).option(ChannelOption.AUTO_READ, false), address);
        } catch (UncheckedIOException e) {
            close();
            throw new PortUnavailable(PortOwner.refusal(setting, address, e), new IOException(e));
        }
    }

    /** Binds the port that the keys {@code listen} and {@code tls} of a configuration section describe. */
    public static Listener bind(Sockets sockets, String section, PortConfig port, int connectionsMax, Disk disk) {
        return new Listener(
                sockets,
                section + ".listen",
                port.listen(),
                port.tls().map(files -> files.open(section + ".tls", disk, Listener::sslContext)),
                connectionsMax);
    }

    private static SslContext sslContext(Identity identity, List<X509Certificate> authorities) throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forServer(identity.key(), identity.chain());
        if (!authorities.isEmpty()) {
            builder.trustManager(authorities).clientAuth(ClientAuth.REQUIRE);
        }
        return builder.build();
    }

    /** @param next adds the protocol's handlers to each connection, on its event loop */
    public void accept(Consumer<Client> next) {
        handler = next;
        server.config().setAutoRead(true);
    }

    private void admit(Channel channel) {
        ConnectionLimit.Connection slot = limit.admit(channel);
        if (slot == null) {
            channel.close();
        } else if (tls.isEmpty()) {
            handler.accept(new Client(channel, Optional.empty(), slot));
        } else {
            SslHandler ssl = tls.get().current().newHandler(channel.alloc());
            channel.pipeline().addLast(ssl, new Handshake(() -> new Client(channel, certificateName(ssl), slot)));
        }
    }

    private final class Handshake extends ChannelInboundHandlerAdapter {
        private final Supplier<Client> client;

        Handshake(Supplier<Client> client) {
            this.client = client;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent done && done.isSuccess()) {
                handler.accept(client.get());
                context.pipeline().remove(this);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    private static Optional<String> certificateName(SslHandler ssl) {
        try {
            return CertificateNames.common(
                    (X509Certificate) ssl.engine().getSession().getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    /** With the port that the kernel chose, if the configured one was 0. */
    public Address address() {
        return new Address(host, ((InetSocketAddress) server.localAddress()).getPort());
    }

    /** Closes all connections too. */
    @Override
    public void close() {
        sockets.close();
        tls.ifPresent(ReloadedFiles::close);
    }
}
