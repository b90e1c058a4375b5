package meridian.time.ntp;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** One server of a pool, replaced when it becomes unusable. Not thread-safe. */
final class PoolContact implements Contact {
    /** The server is replaced after this many requests without a good response, the width of REACH. */
    static final int FAILURES_MAX = 8;

    private final Pool pool;
    private @Nullable InetSocketAddress server;
    private int failures;

    PoolContact(Pool pool) {
        this.pool = pool;
    }

    @Override
    public Call next() throws IOException {
        InetSocketAddress requested = server == null ? pool.take() : server;
        server = requested;
        return new Call(requested, PacketAuthenticator.NONE);
    }

    @Override
    public boolean received(Reply reply, boolean outvoted) {
        failures = reply instanceof Reply.Response && !outvoted ? 0 : failures + 1;
        InetSocketAddress requested = server;
        if (requested == null) {
            return false;
        }
        if (reply instanceof Reply.Kiss kiss && kiss.never()) {
            pool.refuse(requested);
            server = null;
        } else if (failures >= FAILURES_MAX || reply instanceof Reply.Unreachable) {
            server = pool.replace(requested);
        }
        if (requested.equals(server)) {
            return false;
        }
        failures = 0;
        return true;
    }
}
