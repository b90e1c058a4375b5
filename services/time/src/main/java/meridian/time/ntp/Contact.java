package meridian.time.ntp;

import java.io.IOException;
import java.net.InetSocketAddress;
import meridian.base.Address;

/** Describes how to reach and authenticate a server. */
public interface Contact {
    /** Returns the parameters of the next request, or why none can be sent now. */
    Call next() throws IOException;

    /**
     * Reports the result of the request.
     *
     * @param outvoted whether most servers contradict this one
     * @return whether another server is polled next
     */
    default boolean received(Reply reply, boolean outvoted) {
        return false;
    }

    record Call(InetSocketAddress server, PacketAuthenticator proof) {}

    /** A server at a configured address. */
    record Direct(Address server, PacketAuthenticator proof) implements Contact {
        /** The name is looked up each time, since a server may move. */
        @Override
        public Call next() {
            return new Call(new InetSocketAddress(server.host(), server.port()), proof);
        }
    }
}
