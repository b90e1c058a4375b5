package meridian.server.streaming;

import io.netty.handler.codec.http.HttpServerCodec;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import meridian.base.Ticker;
import meridian.server.FewHeaders;
import meridian.server.Listener;
import meridian.server.Tasks;

/**
 * Streaming HTTP server: event loops read headers and bodies, and a pool thread serves each request, with backpressure
 * on the client. The pool limits the concurrent requests. Its threads are virtual, so that a busy server does not wake a kernel thread
 * for each request.
 */
public final class StreamingServer implements AutoCloseable {
    public static final int CONNECTIONS_MAX = 1024;
    private static final int HEAD_BYTES_MAX = 16 << 10;
    private static final int PIECE_BYTES_MAX = 256 << 10;

    private final Listener listener;
    private final ThreadPoolExecutor threads;

    /**
     * @param listener is closed with the server
     * @param readTimeout how long a client may be silent within a request
     */
    public StreamingServer(
            Listener listener,
            Ticker ticker,
            int requestsMax,
            Duration readTimeout,
            Consumer<StreamingExchange> handler) {
        this.listener = listener;
        threads = new ThreadPoolExecutor(
                requestsMax,
                requestsMax,
                1,
                TimeUnit.MINUTES,
                new ArrayBlockingQueue<>(CONNECTIONS_MAX),
                Tasks.virtualThreads("http-"));
        threads.allowCoreThreadTimeOut(true);
        BooleanSupplier saturated = () -> !threads.getQueue().isEmpty() && threads.getActiveCount() == requestsMax;
        listener.accept(client -> client.channel()
                .pipeline()
                .addLast(codec(), new Inbound(client.channel(), threads, (inbound, head) -> {
                    StreamingExchange exchange = new StreamingExchange(
                            inbound, head, new MinDataRate(ticker, readTimeout, saturated), client.slot()::requested);
                    try {
                        handler.accept(exchange);
                    } finally {
                        exchange.end();
                    }
                })));
    }

    private static HttpServerCodec codec() {
        return new HttpServerCodec(FewHeaders.decoderConfig(HEAD_BYTES_MAX).setMaxChunkSize(PIECE_BYTES_MAX));
    }

    public int port() {
        return listener.address().port();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
        listener.close();
    }
}
