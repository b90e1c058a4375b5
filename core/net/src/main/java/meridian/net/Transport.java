package meridian.net;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import meridian.base.NodeId;

/**
 * Requests and replies between nodes. All services share one TCP connection per pair of nodes; it is opened on the
 * first request and reopened, after a backoff with jitter, when it breaks.
 *
 * <p>Implementations never block the caller, never deliver a request twice, and never retry one. Any thread may call
 * any method, except that {@link #close()} must not be called on an event loop.
 */
public interface Transport extends AutoCloseable {
    long NO_CLUSTER_ID = 0;

    NodeId self();

    /** Returns the address on which this node listens, with the actual port if the configured one is 0. */
    Address address();

    /**
     * From now on rejects the peers that have another id, also those that are connected already. The id distinguishes
     * clusters of the same name. A node without data has none yet, and connects to any of them.
     */
    default void setClusterId(long id) {}

    /** Registers the handler of a service. Until then its requests fail at the caller as not delivered. */
    void serve(Service service, Handler handler);

    /** Registers a peer's address. A new address takes effect with the next connection. */
    void meet(NodeId peer, Address address);

    /** Names a second address of a registered peer, to which it may have moved. The two are tried in turn. */
    default void suggest(NodeId peer, Address address) {}

    /**
     * Closes the connection to a peer and fails its in-flight calls. Nothing can be sent to it until it is registered
     * again.
     */
    void forget(NodeId peer);

    /**
     * Sends a request; the transport takes ownership of the arrays, which must not change. Requests of one service to
     * one peer arrive in call order. Without a connection a request waits for one, within its timeout and the peer's
     * queue limit.
     *
     * @return the reply, or a {@link TransportException} that reports whether the request may have been delivered. It
     *     is completed on an event loop: dependent stages must not block, or must run elsewhere.
     */
    CompletableFuture<byte[]> call(NodeId peer, Service service, byte[] request, Duration timeout);

    /** Returns the link status of each registered peer. */
    List<LinkStatus> links();

    /** Returns the peers that are connected now, including unregistered ones that have dialled this node. */
    default List<NodeId> connected() {
        return links().stream()
                .filter(LinkStatus::connected)
                .map(LinkStatus::peer)
                .toList();
    }

    /**
     * @param listener is called on an event loop whenever a connection to a peer is lost
     * @return an action that removes the listener
     */
    Runnable onDisconnect(Runnable listener);

    /** Stops listening, fails in-flight calls, closes all connections. */
    @Override
    void close();

    /**
     * Handles a request. Called on an event loop: it must not block. Both arrays belong to their receiver. The future
     * may be completed on any thread; a failure is sent back as its message.
     */
    @FunctionalInterface
    interface Handler {
        CompletableFuture<byte[]> handle(NodeId from, byte[] request);
    }
}
