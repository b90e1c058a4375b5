package meridian.edge.service;

/** The upstream protocol. HTTP/2 is negotiated by ALPN with TLS, and uses prior knowledge without. */
public enum Protocol {
    HTTP1,
    HTTP2
}
