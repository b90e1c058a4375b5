package meridian.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.base.Limit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP port for clients, with a connection limit and TLS whose files are reloaded. It is bound first and accepts connections
 * later, so that a component knows that it has its port before it starts anything else.
 */
public final class Listener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final Sockets sockets;
    private final Optional<ReloadedFiles<SslContext>> tls;
    private final ConnectionLimit limit;
    private final String setting;
    private final Address address;
    private final CountDownLatch closed = new CountDownLatch(1);
    private Optional<ChannelHandler> datagrams = Optional.empty();
    private volatile BooleanSupplier requiresLogin = () -> false;
    private volatile @Nullable Channel server;
    private volatile @Nullable Consumer<Client> handler;
    private volatile Optional<String> bindError = Optional.empty();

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

    private Listener(
            Sockets sockets,
            String setting,
            Address address,
            Optional<ReloadedFiles<SslContext>> tls,
            int connectionsMax) {
        this.sockets = sockets;
        this.setting = setting;
        this.address = address;
        this.tls = tls;
        this.limit = new ConnectionLimit(new Limit("the connection limit of " + setting, connectionsMax));
    }

    /**
     * @param sockets are closed with the listener, also if this fails
     * @param setting the address's name in the configuration
     * @throws PortUnavailable if the address cannot be bound
     */
    public static Listener bind(
            Sockets sockets,
            String setting,
            Address address,
            Optional<ReloadedFiles<SslContext>> tls,
            int connectionsMax) {
        Listener listener = new Listener(sockets, setting, address, tls, connectionsMax);
        try {
            listener.bind();
            return listener;
        } catch (UncheckedIOException e) {
            listener.close();
            throw new PortUnavailable(PortOwner.refusal(setting, address, e), new IOException(e));
        }
    }

    /** Binds the port of a configuration section's keys {@code listen} and {@code tls}, as soon as it is free. */
    public static Listener bindOrRetry(
            Sockets sockets, String section, PortConfig port, int connectionsMax, Disk disk) {
        return bindOrRetry(sockets, section, port, connectionsMax, disk, Optional.empty());
    }

    /** Binds such a port for HTTP/2, which clients expect the TLS handshake to confirm. */
    public static Listener bindHttp2OrRetry(
            Sockets sockets, String section, PortConfig port, int connectionsMax, Disk disk) {
        ApplicationProtocolConfig http2 = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                ApplicationProtocolNames.HTTP_2);
        return ofSection(sockets, section, port, connectionsMax, disk, http2).bindOrRetry();
    }

    private static Listener ofSection(
            Sockets sockets,
            String section,
            PortConfig port,
            int connectionsMax,
            Disk disk,
            ApplicationProtocolConfig protocols) {
        return new Listener(
                sockets,
                section + ".listen",
                port.listen(),
                port.tls()
                        .map(files -> files.open(
                                section + ".tls", disk, (identity, trust) -> sslContext(identity, trust, protocols))),
                connectionsMax);
    }

    /** @param datagrams for the same port with UDP; must be sharable */
    public static Listener bindOrRetry(
            Sockets sockets,
            String section,
            PortConfig port,
            int connectionsMax,
            Disk disk,
            Optional<ChannelHandler> datagrams) {
        Listener listener = ofSection(sockets, section, port, connectionsMax, disk, ApplicationProtocolConfig.DISABLED);
        listener.datagrams = datagrams;
        return listener.bindOrRetry();
    }

    /**
     * Binds a port for both TCP and UDP, without TLS, as soon as it is free.
     *
     * @param datagrams must be sharable
     */
    public static Listener bindOrRetry(
            Sockets sockets, String setting, Address address, int connectionsMax, ChannelHandler datagrams) {
        Listener listener = new Listener(sockets, setting, address, Optional.empty(), connectionsMax);
        listener.datagrams = Optional.of(datagrams);
        return listener.bindOrRetry();
    }

    private Listener bindOrRetry() {
        try {
            bind();
        } catch (UncheckedIOException e) {
            String error = PortOwner.refusal(setting, address, e);
            LOG.error("Failed to bind a port; retrying every second: {}", error);
            bindError = Optional.of(error);
            Tasks.startService("bind-" + setting, this::retry);
        }
        return this;
    }

    private synchronized void bind() {
        if (closed.getCount() > 0) {
            ChannelInitializer<Channel> initializer = new ChannelInitializer<>() {
                @Override
                protected void initChannel(Channel channel) {
                    admit(channel);
                }
            };
            Channel bound = sockets.listen(
                    sockets.server(initializer).option(ChannelOption.AUTO_READ, handler != null), address);
            datagrams.ifPresent(udp -> bindUdp(bound, udp));
            server = bound;
            bindError = Optional.empty();
        }
    }

    private void bindUdp(Channel tcp, ChannelHandler udp) {
        ChannelFuture bound = sockets.datagrams(sockets.loops().next())
                // A wildcard would otherwise conflict with a socket on any single address, such as a local resolver's.
                .option(ChannelOption.SO_REUSEADDR, address.isWildcard())
                .handler(udp)
                .bind(tcp.localAddress())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            tcp.close().awaitUninterruptibly();
            throw new UncheckedIOException("UDP: " + bound.cause().getMessage(), new IOException(bound.cause()));
        }
    }

    private void retry() {
        try {
            while (server == null && !closed.await(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    bind();
                    LOG.info("Bound {} {}", setting, address);
                } catch (UncheckedIOException e) {
                    LOG.debug("Failed to bind {} {}", setting, address, e);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Admits clients without a certificate while the condition holds. Its protocol must then make them log in. */
    public Listener withLogins(BooleanSupplier condition) {
        requiresLogin = condition;
        return this;
    }

    /** Returns why the port is not bound yet. */
    public Optional<String> bindError() {
        return bindError;
    }

    private static SslContext sslContext(CertifiedKey identity, Trust trust, ApplicationProtocolConfig protocols)
            throws SSLException {
        SslContextBuilder builder = identity.serverBuilder().applicationProtocolConfig(protocols);
        if (!trust.authorities().isEmpty()) {
            builder.trustManager(trust.manager()).clientAuth(ClientAuth.REQUIRE);
        }
        return builder.build();
    }

    /** @param next adds the protocol's handlers to each connection, on its event loop */
    public void accept(Consumer<Client> next) {
        acceptBeforeTls(client -> startTls(client, next));
    }

    /** Accepts connections for a protocol that begins in plaintext. Its handler must call {@link #startTls} before it reads. */
    public synchronized void acceptBeforeTls(Consumer<Client> next) {
        handler = next;
        if (server != null) {
            server.config().setAutoRead(true);
        }
    }

    private void admit(Channel channel) {
        ConnectionLimit.Connection slot = limit.admit(channel);
        if (slot == null) {
            channel.close();
        } else {
            Objects.requireNonNull(handler).accept(new Client(channel, Optional.empty(), slot));
        }
    }

    /** @param next is called after the handshake, or at once if the port has no TLS */
    public void startTls(Client client, Consumer<Client> next) {
        if (tls.isEmpty()) {
            next.accept(client);
        } else {
            SslHandler ssl = TlsFiles.accept(tls.get().current(), client.channel.alloc(), requiresLogin);
            client.channel
                    .pipeline()
                    .addLast(
                            ssl,
                            new Handshake(
                                    () -> next.accept(new Client(client.channel, certificateName(ssl), client.slot))));
        }
    }

    private static final class Handshake extends ChannelInboundHandlerAdapter {
        private final Runnable completed;

        Handshake(Runnable completed) {
            this.completed = completed;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent done && done.isSuccess()) {
                completed.run();
                context.pipeline().remove(this);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Tasks.report(cause);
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

    /** Returns the address, with the port that the kernel chose if the configured one was 0. */
    public Address address() {
        Channel bound = server;
        return bound == null
                ? address
                : new Address(address.host(), ((InetSocketAddress) bound.localAddress()).getPort());
    }

    public int connections() {
        return limit.count();
    }

    /** Lets another process of this user bind the port too, with {@code SO_REUSEPORT}, so that it can take over. */
    public synchronized void share() {
        if (server != null && server.isOpen()) {
            // Each transport ignores the other's option.
            server.config().setOption(UnixChannelOption.SO_REUSEPORT, true);
            server.config().setOption(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
        }
    }

    /** Releases the port, and keeps the connections. */
    public synchronized void unbind() {
        closed.countDown();
        bindError = Optional.empty();
        if (server != null) {
            server.close().awaitUninterruptibly();
        }
    }

    /** Closes all connections too. */
    @Override
    public synchronized void close() {
        closed.countDown();
        bindError = Optional.empty();
        sockets.close();
        tls.ifPresent(ReloadedFiles::close);
    }
}
