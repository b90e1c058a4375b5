package meridian.component;

import meridian.access.Caller;
import meridian.server.EventLoops;
import meridian.server.Listener;

/**
 * Serves the links of applications. A link is a name in an instance's network at which a resource is served without TLS and
 * without a password. The node knows whose connections arrive there.
 */
public interface LinkServer {
    /** Returns the event loops on which it needs its connections. */
    EventLoops loops();

    /** Adds the protocol's handlers to a connection, on its event loop. */
    void serve(Listener.Client client, Link link);

    /**
     * @param caller the connection has this login, whatever credentials its client sends
     * @param resource its name; empty for a cache, which follows from the caller
     * @param alias another name that the client has for the resource; empty for none
     */
    record Link(Caller caller, String resource, String alias) {}
}
