package meridian.edge.request;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The client of a request.
 *
 * @param address its source; behind a trusted proxy (PROXY protocol, forwarded headers) not the peer address
 * @param secure whether it used TLS
 * @param certificate the subject of the client certificate, if any
 */
public record Client(InetSocketAddress address, boolean secure, Optional<String> certificate) {}
