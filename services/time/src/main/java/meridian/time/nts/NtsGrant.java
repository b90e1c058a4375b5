package meridian.time.nts;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import meridian.base.Address;

/** The result of an NTS key exchange: two keys, and cookies, one of which each request uses. */
public final class NtsGrant {
    /** As many as a server gives at once. */
    static final int COOKIES_MAX = 8;

    /** Longer cookies would make packets exceed some path MTUs. */
    static final int COOKIE_BYTES_MAX = 256;

    private final Address server;
    private final AesSiv local;
    private final AesSiv remote;
    private final Deque<byte[]> cookies = new ArrayDeque<>();

    /**
     * @param server the NTP server to use them with
     * @param local the client-to-server key
     * @param remote the server-to-client key
     */
    NtsGrant(Address server, AesSiv local, AesSiv remote, Collection<byte[]> cookies) {
        this.server = server;
        this.local = local;
        this.remote = remote;
        cookies.forEach(this::add);
    }

    Address server() {
        return server;
    }

    AesSiv local() {
        return local;
    }

    AesSiv remote() {
        return remote;
    }

    void add(byte[] cookie) {
        if (cookies.size() < COOKIES_MAX) {
            cookies.addLast(cookie);
        }
    }

    /** No cookie is used twice, so that requests cannot be linked. */
    Optional<byte[]> take() {
        return Optional.ofNullable(cookies.pollFirst());
    }

    int missing() {
        return COOKIES_MAX - cookies.size();
    }
}
