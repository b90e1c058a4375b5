package meridian.etcd.http;

import io.netty.buffer.ByteBuf;

/** Receives one request and responds to it. Used on the connection's event loop only. */
interface HttpTask {
    /** Receives a chunk of the body. A simple page ignores it. */
    default void take(ByteBuf part) {}

    /** The end of the body. */
    void end();

    /** The client will not receive the response. */
    default void cancel() {}

    /** Unconsumed parts of the request. */
    default int waiting() {
        return 0;
    }

    /** Whether it is being served, not only received. */
    default boolean isServed() {
        return false;
    }
}
