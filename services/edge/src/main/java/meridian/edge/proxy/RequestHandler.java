package meridian.edge.proxy;

import meridian.edge.balance.Endpoint;
import org.jspecify.annotations.Nullable;

/** Produces the response to a request, and receives downstream events. */
interface RequestHandler {
    void begin();

    /** More of the request body is available. */
    default void feed() {}

    /** No more of it is available for now. */
    default void flush() {}

    /** The client is writable again. */
    default void clientWritable() {}

    /** The exchange's timeout has expired. */
    void timeUp();

    /** The response is no longer needed. */
    default void leave() {}

    default Upstream requested() {
        return Upstream.NONE;
    }

    /** The upstream of a request, for the access log. */
    record Upstream(String service, @Nullable Endpoint endpoint, int tries) {
        static final Upstream NONE = new Upstream("", null, 0);
    }
}
