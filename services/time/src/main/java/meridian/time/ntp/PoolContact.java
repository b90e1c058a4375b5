package meridian.time.ntp;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** One server of a pool, as long as it is good for something. For one thread. */
final class PoolContact implements Contact {
    /** After so many questions without a good answer, which is what REACH shows, another one is asked. */
    static final int FAILURES_MAX = 8;

    private final Pool pool;
    private @Nullable InetSocketAddress server;
    private int failures;

    PoolContact(Pool pool) {
        this.pool = pool;
    }

    @Override
    public Call next() throws IOException {
        InetSocketAddress asked = server == null ? pool.take() : server;
        server = asked;
        return new Call(asked, PacketAuthenticator.NONE);
    }

    @Override
    public boolean heard(Reply reply, boolean outvoted) {
        failures = reply instanceof Reply.Answer && !outvoted ? 0 : failures + 1;
        InetSocketAddress asked = server;
        if (asked == null) {
            return false;
        }
        if (reply instanceof Reply.Kiss kiss && kiss.never()) {
            pool.refuse(asked);
            server = null;
        } else if (failures >= FAILURES_MAX || reply instanceof Reply.Unreachable) {
            server = pool.replace(asked);
        }
        if (asked.equals(server)) {
            return false;
        }
        failures = 0;
        return true;
    }
}
