package meridian.edge.socket;

import java.util.List;
import java.util.Optional;
import meridian.edge.balance.Endpoint;
import meridian.edge.request.Client;

/** Chooses endpoints for relayed connections and datagrams. Called concurrently by all event loops; never blocks. */
public interface Destinations {
    /**
     * Reserves a slot at an endpoint for one client; empty if none is available.
     *
     * @param tried unreachable endpoints, avoided while there are others
     */
    Optional<Visit> choose(Client client, List<Endpoint> tried);

    /** A slot at an endpoint, held until {@link #ended} is called, which must happen exactly once. */
    interface Visit {
        Endpoint endpoint();

        /** The connection is established; with UDP, a response arrived. Not called for an unreachable endpoint. */
        void reached();

        void ended(Ending ending, Passed passed);
    }

    /** The outcome of a visit, and what it implies about the endpoint. */
    enum Ending {
        COMPLETE,
        /** The client disconnected before the endpoint was reached: nothing was learned about it. */
        CLIENT_LEFT,
        CONNECT_FAILED,
        /** The endpoint aborted the connection. */
        BROKEN
    }

    /** Bytes transferred in each direction. */
    record Passed(long toOrigin, long toClient) {
        public static final Passed NOTHING = new Passed(0, 0);
    }
}
