package meridian.etcd.http;

import io.netty.buffer.ByteBuf;

/** Receives one request and responds to it. Used on the connection's event loop only. */
interface HttpTask {
    /** A chunk of the body. */
    void take(ByteBuf part);

    /** The end of the body. */
    void end();

    /** The client will not receive the response. */
    void cancel();

    /** Unconsumed parts of the request. */
    int waiting();

    /** Whether it is being served, not only received. */
    boolean isServed();
}
