package meridian.bench.edge;

import meridian.base.Address;

/** Where a gateway lets clients in. The port of each is that many above the port of the first. */
enum ListenerKind {
    /** HTTP/1.1 without encryption. */
    PLAIN(0),
    /** HTTP/1.1 or HTTP/2 over TLS, as the client wants. */
    SAFE(1),
    /** HTTP/2 without encryption; its own port because nginx of old speaks nothing else there. */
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

    /** What clients put before a path. */
    String url(Address gateway) {
        return (this == SAFE ? "https://" : "http://") + of(gateway);
    }
}
