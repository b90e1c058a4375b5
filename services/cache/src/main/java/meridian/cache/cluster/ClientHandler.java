package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;

/** Whom a client talks to: a session here, one on another node, or several of them. */
public interface ClientHandler {
    /** The client has sent something. */
    void receive(ByteBuf data);

    /** It has sent all for now, or reads again what it gets. */
    void run();

    /** The client is gone. */
    void end();
}
