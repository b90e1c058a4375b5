package meridian.server;

import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;

/**
 * An HTTP/1.1 server for APIs with many persistent connections and long polls: requests and responses are whole, and a
 * waiting request occupies no thread. Cross-site requests from browsers are rejected.
 */
public final class ApiServer implements AutoCloseable {

    private static final int IDLE_SECONDS_MAX = 120;

    private final Listener listener;

    /** Called on an event loop, and must not block. The future is canceled if the client disconnects. */
    @FunctionalInterface
    public interface Handler {
        /** @param authenticated to be called once the client is known, which protects its connection from eviction */
        CompletableFuture<AdminResponse> handle(AdminRequest request, Runnable authenticated);
    }

    /**
     * @param listener is closed with the server
     * @param bufferBytes for the unfinished requests and unsent responses of all connections; unauthenticated ones get half
     */
    public ApiServer(Listener listener, int bodyBytesMax, long bufferBytes, Handler handler) {
        this.listener = listener;
        boolean onLoopback = listener.address().isLoopback();
        ApiConnection.Limits limits = new ApiConnection.Limits(
                bodyBytesMax, new ConnectionBuffers(bufferBytes / 2), new ConnectionBuffers(bufferBytes / 2));
        listener.accept(client -> {
            ApiConnection connection = new ApiConnection(client, onLoopback, limits, handler);
            client.channel()
                    .pipeline()
                    .addLast(
                            new IdleStateHandler(0, 0, IDLE_SECONDS_MAX),
                            new HttpResponseEncoder(),
                            connection.decoder(),
                            connection);
        });
    }

    public Address address() {
        return listener.address();
    }

    @Override
    public void close() {
        listener.close();
    }
}
