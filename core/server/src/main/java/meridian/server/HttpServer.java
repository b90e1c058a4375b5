package meridian.server;

import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import meridian.base.Address;

/**
 * An HTTP/1.1 server for requests that fit into memory. A request that waits for its response occupies no thread, and cross-site
 * requests from browsers are rejected. {@code StreamingServer} serves bodies of any size.
 */
public final class HttpServer implements AutoCloseable {
    private static final int IDLE_SECONDS_MAX = 120;
    private static final int PAGE_BODY_BYTES_MAX = 64 << 10;
    private static final int PAGE_CONNECTIONS_MAX = 128;

    /** Streaming responses must leave connections for other requests. */
    private static final int STREAMS_MAX = 48;

    private final Listener listener;

    /** Computes the response to a request. It is called on an event loop, and must not block. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Returns the future response. The server cancels it if the client disconnects, and closes the connection if it fails.
         *
         * @param authenticated to be called once the client is known, which protects its connection from eviction
         */
        CompletableFuture<AdminResponse> handle(AdminRequest request, Runnable authenticated);
    }

    /** The limits and budgets that all connections of a server share. */
    record Limits(
            int bodyBytesMax,
            int idleSeconds,
            boolean keepAlive,
            ConnectionBuffers unauthenticated,
            ConnectionBuffers authenticated,
            Semaphore streams) {
        Limits(int bodyBytesMax, int idleSeconds, boolean keepAlive, long bufferBytes) {
            this(
                    bodyBytesMax,
                    idleSeconds,
                    keepAlive,
                    new ConnectionBuffers(bufferBytes / 2),
                    new ConnectionBuffers(bufferBytes / 2),
                    new Semaphore(STREAMS_MAX));
        }
    }

    /**
     * Serves an API with many persistent connections and long polls.
     *
     * @param listener is closed with the server
     * @param bufferBytes for the unfinished requests and unsent responses of all connections; unauthenticated ones get half
     */
    public HttpServer(Listener listener, int bodyBytesMax, long bufferBytes, Handler handler) {
        this(listener, new Limits(bodyBytesMax, IDLE_SECONDS_MAX, true, bufferBytes), handler);
    }

    /**
     * Serves pages whose handlers may block. Each connection carries one small request, so the connection limit bounds the memory.
     *
     * @param pages handlers by method and path, such as {@code GET /health}; {@code /services/*} matches all paths below
     */
    public HttpServer(Listener listener, Map<String, AdminHandler> pages) {
        this(listener, pageLimits(), new PageRouter(Map.copyOf(pages)));
    }

    private static Limits pageLimits() {
        return new Limits(PAGE_BODY_BYTES_MAX, PageRouter.TIMEOUT_SECONDS, false, Long.MAX_VALUE);
    }

    private HttpServer(Listener listener, Limits limits, Handler handler) {
        this.listener = listener;
        boolean onLoopback = listener.address().isLoopback();
        listener.accept(client -> {
            HttpConnection connection = new HttpConnection(client, onLoopback, limits, handler);
            client.channel()
                    .pipeline()
                    .addLast(
                            new IdleStateHandler(0, 0, limits.idleSeconds),
                            new HttpResponseEncoder(),
                            connection.decoder(),
                            connection);
        });
    }

    /**
     * Binds an administration port, and serves the pages on it.
     *
     * @param tls is closed with the server
     * @throws Listener.PortUnavailable if the address cannot be bound
     */
    public static HttpServer start(
            EventLoops loops,
            String setting,
            Address address,
            Optional<ReloadedFiles<SslContext>> tls,
            Map<String, AdminHandler> pages) {
        Handler router = new PageRouter(Map.copyOf(pages));
        return new HttpServer(
                Listener.bind(Sockets.on(loops), setting, address, tls, PAGE_CONNECTIONS_MAX),
                pageLimits(),
                (request, authenticated) -> router.handle(request.withOriginalClient(), authenticated));
    }

    public Address address() {
        return listener.address();
    }

    @Override
    public void close() {
        listener.close();
    }
}
