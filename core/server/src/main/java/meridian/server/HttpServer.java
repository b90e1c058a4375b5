package meridian.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;

/**
 * The admin HTTP server: one event loop, few connections, small requests. Cross-site requests from an operator's
 * browser are rejected.
 */
public final class HttpServer implements AutoCloseable {
    private static final int REQUEST_BYTES_MAX = 64 << 10;
    private static final int CONNECTIONS_MAX = 128;
    private static final int SILENCE_SECONDS_MAX = 30;

    /** Streaming responses must leave connections for other requests. */
    private static final int STREAMS_MAX = 48;

    private final Semaphore streams = new Semaphore(STREAMS_MAX);
    private final Listener listener;

    public HttpServer(Listener listener, Map<String, AdminHandler> pages) {
        boolean onLoopback = listener.address().isLoopback();
        this.listener = listener;
        listener.accept(client -> client.channel()
                .pipeline()
                .addLast(new ReadTimeoutHandler(SILENCE_SECONDS_MAX, TimeUnit.SECONDS))
                .addLast(new HttpServerCodec())
                .addLast(new BoundedAggregator())
                .addLast(new HttpExchange(pages, client, onLoopback, streams)));
    }

    /**
     * Starts listening.
     *
     * @param tls closed with the server
     * @param pages handlers by method and path, such as {@code GET /health}; {@code /services/*} matches all paths
     *     below
     * @throws Listener.PortUnavailable if the address cannot be bound
     */
    public static HttpServer start(
            EventLoops loops,
            String setting,
            Address address,
            Optional<ReloadedFiles<SslContext>> tls,
            Map<String, AdminHandler> pages) {
        return new HttpServer(
                Listener.bind(Sockets.on(loops), setting, address, tls, CONNECTIONS_MAX), Map.copyOf(pages));
    }

    /** Netty would discard an oversized body for as long as the client sends it. */
    private static final class BoundedAggregator extends HttpObjectAggregator {
        private static final int LINGER_SECONDS = 2;

        BoundedAggregator() {
            super(REQUEST_BYTES_MAX);
        }

        @Override
        protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) throws Exception {
            super.handleOversizedMessage(context, oversized);
            context.executor().schedule(() -> context.close(), LINGER_SECONDS, TimeUnit.SECONDS);
        }
    }

    public Address address() {
        return listener.address();
    }

    @Override
    public void close() {
        listener.close();
    }
}
