package meridian.bench.edge;

import meridian.base.Address;

/** A gateway's listeners, each with its port offset from the first. */
enum ListenerKind {
    /** HTTP/1.1 without encryption. */
    PLAIN(0),
    /** HTTP/1.1 or HTTP/2 over TLS, as the client chooses. */
    SAFE(1),
    /** Cleartext HTTP/2; on its own port because older nginx supports nothing else there. */
    HTTP2(2);

    private final int offset;

    ListenerKind(int offset) {
        this.offset = offset;
    }

    int offset() {
        return offset;
    }

    Address of(Address gateway) {
        return new Address(gateway.host(), gateway.port() + offset);
    }

    /** The base URL. */
    String url(Address gateway) {
        return (this == SAFE ? "https://" : "http://") + of(gateway);
    }
}
