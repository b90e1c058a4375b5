package meridian.net;

/** A request without a reply. */
public final class TransportException extends RuntimeException {
    /** The request's delivery guarantee. */
    public enum Delivery {
        /** The peer has not handled the request and never will. */
        NONE,
        /** The peer may have handled it, or may still. */
        UNKNOWN,
        /** The peer handled it and its handler failed with this exception's message. A handler's refusal reaches the caller as one. */
        FAILED
    }

    private final Delivery delivery;
    private final boolean unserved;

    public TransportException(Delivery delivery, String message) {
        this(delivery, message, false);
    }

    TransportException(Delivery delivery, String message, boolean unserved) {
        super(message);
        this.delivery = delivery;
        this.unserved = unserved;
    }

    /** Returns whether the peer answered that it has no handler for the service, as when a component is off or has not started. */
    public boolean isUnserved() {
        return unserved;
    }

    public Delivery delivery() {
        return delivery;
    }
}
