package meridian.time.ntp;

import java.io.IOException;
import java.net.InetSocketAddress;
import meridian.base.Address;

/** A server, as it is to be asked. */
public interface Contact {
    /** What to do for the next question, or why nothing can be done at the moment. */
    Call next() throws IOException;

    /**
     * Says what became of the question.
     *
     * @param outvoted do most servers contradict this one?
     * @return will another server be asked next?
     */
    default boolean heard(Reply reply, boolean outvoted) {
        return false;
    }

    record Call(InetSocketAddress server, PacketAuthenticator proof) {}

    /** One that is asked where the configuration says. */
    record Direct(Address server, PacketAuthenticator proof) implements Contact {
        /** The name is looked up each time, since a server may move. */
        @Override
        public Call next() {
            return new Call(new InetSocketAddress(server.host(), server.port()), proof);
        }
    }
}
