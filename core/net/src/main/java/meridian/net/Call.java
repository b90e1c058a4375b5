package meridian.net;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.NodeId;
import meridian.net.TransportException.Delivery;
import meridian.server.Refusal;

/** A pending call: one request that waits for its reply. */
final class Call {
    /** How much of a request was sent; the peer can handle only a fully sent request. */
    enum Progress {
        QUEUED,
        STARTED,
        SENT
    }

    private final long id;
    private final NodeId peer;
    private final Service service;
    private final long deadlineNanos;
    private final CompletableFuture<byte[]> future = new CompletableFuture<>();
    private Progress progress = Progress.QUEUED;

    Call(long id, NodeId peer, Service service, long deadlineNanos) {
        this.id = id;
        this.peer = peer;
        this.service = service;
        this.deadlineNanos = deadlineNanos;
    }

    long id() {
        return id;
    }

    CompletableFuture<byte[]> future() {
        return future;
    }

    void progress(Progress reached) {
        progress = reached;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    void reply(byte[] reply) {
        future.complete(reply);
    }

    /** The connection is lost. The peer can never reassemble a partially sent request. */
    void interrupt(String reason) {
        fail(progress == Progress.SENT ? Delivery.UNKNOWN : Delivery.NONE, reason);
    }

    /** The call timed out. A partially sent request is still completed, and may then be handled. */
    void expire() {
        if (progress == Progress.QUEUED) {
            fail(Delivery.NONE, "it could not be sent within its timeout");
        } else {
            fail(Delivery.UNKNOWN, "no reply within its timeout");
        }
    }

    void fail(Delivery delivery, String reason) {
        future.completeExceptionally(failure(delivery, peer, service, reason));
    }

    /** A refusal keeps its code and its message, as if its handler had run on this node. Its cause names the peer. */
    void fail(Failure response) {
        TransportException failure = new TransportException(
                response.delivery(), describe(peer, service, response.text()), response.unserved());
        Optional<Refusal.Code> code = Refusal.Code.named(response.code());
        future.completeExceptionally(code.isPresent() ? new Refusal(code.get(), response.text(), failure) : failure);
    }

    static TransportException failure(Delivery delivery, NodeId peer, Service service, String reason) {
        return new TransportException(delivery, describe(peer, service, reason));
    }

    private static String describe(NodeId peer, Service service, String reason) {
        return "request to " + service.name() + " at " + peer + ": " + reason;
    }
}
