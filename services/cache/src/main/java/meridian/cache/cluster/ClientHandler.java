package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;

/** Handles a client's commands: with a local session, a remote one, or several. */
public interface ClientHandler {
    /** Handles data from the client. */
    void receive(ByteBuf data);

    /** Called at the end of a read, or when the client is writable again. */
    void run();

    /** Called when the client has disconnected. */
    void end();
}
