package meridian.net;

import java.util.Optional;
import meridian.base.Limit;

/**
 * Tracks a link's usage against its limits. Requests and replies are counted separately, so that this node's own
 * requests never block its replies. Any thread.
 */
final class LinkBudget {
    /** Pings and pongs that may be queued, besides one failure for each request of the peer. */
    private static final int SIGNS_MAX = 16;

    private final LinkLimits limits;
    private final BoundedCounter requests;
    private final BoundedCounter requestBytes;
    private final BoundedCounter replyBytes;
    private final BoundedCounter signs;

    LinkBudget(LinkLimits limits) {
        this.limits = limits;
        this.requests = new BoundedCounter(limits.requestsInFlight());
        this.requestBytes = new BoundedCounter(limits.queuedBytes());
        this.replyBytes = new BoundedCounter(limits.queuedBytes());
        Limit perRequest = limits.requestsInFlight();
        this.signs = new BoundedCounter(new Limit(perRequest.name(), perRequest.max() + SIGNS_MAX));
    }

    /** Admits a request, or returns the limit that it would exceed. */
    Optional<String> admitRequest(Message request) {
        int size = request.payload().length;
        if (size > limits.messageBytesMax()) {
            return Optional.of(limits.messageBytes().exceeded(size));
        }
        Optional<String> refusal = requests.raise(1);
        if (refusal.isPresent()) {
            return refusal;
        }
        refusal = admit(request);
        if (refusal.isPresent()) {
            requests.lower(1);
        }
        return refusal;
    }

    /** Admits a message to the queue, or returns the limit that it would exceed. */
    Optional<String> admit(Message message) {
        return gauge(message).raise(amount(message));
    }

    /** The message was sent or dropped. */
    void unqueued(Outgoing outgoing) {
        Message message = outgoing.message();
        gauge(message).lower(amount(message));
    }

    void requestOver() {
        requests.lower(1);
    }

    int requests() {
        return (int) requests.level();
    }

    private BoundedCounter gauge(Message message) {
        return switch (message.kind()) {
            case REQUEST -> requestBytes;
            case REPLY -> replyBytes;
            case FAILURE, PING, PONG, HELLO, REFUSAL, CHALLENGE, PROOF -> signs;
        };
    }

    private static int amount(Message message) {
        return switch (message.kind()) {
            case REQUEST, REPLY -> message.weight();
            case FAILURE, PING, PONG, HELLO, REFUSAL, CHALLENGE, PROOF -> 1;
        };
    }
}
