package meridian.edge.proxy;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import meridian.base.Network;
import meridian.base.Randomness;
import meridian.edge.proxy.ForwardedHeadersConfig.Style;
import meridian.edge.request.Client;
import meridian.edge.request.OwnHeaders;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** Forwarded headers: accepted from trusted proxies, removed from other clients, and added for origins. */
public final class ForwardedHeaders {
    private static final AsciiString FOR = AsciiString.cached("x-forwarded-for");
    private static final AsciiString PROTO = AsciiString.cached("x-forwarded-proto");
    private static final AsciiString HOST = AsciiString.cached("x-forwarded-host");
    private static final AsciiString FORWARDED = AsciiString.cached("forwarded");
    private static final AsciiString REAL_IP = AsciiString.cached("x-real-ip");
    private static final AsciiString REQUEST_ID = AsciiString.cached("x-request-id");
    private static final AsciiString TRACE = AsciiString.cached("traceparent");
    private static final OwnHeaders OWN = new OwnHeaders(List.of(FOR, PROTO, HOST, FORWARDED, REAL_IP, REQUEST_ID));
    private static final Pattern COMMA = Pattern.compile("\\s*,\\s*");
    private static final HexFormat HEX = HexFormat.of();

    /** The golden ratio's fractional part in 64 bits: its multiples stay far apart. */
    private static final long STEP = 0x9E3779B97F4A7C15L;

    private final ForwardedHeadersConfig config;
    private final AtomicLong ids;

    public ForwardedHeaders(ForwardedHeadersConfig config, Randomness randomness) {
        this.config = config;
        this.ids = new AtomicLong(randomness.nextLong());
    }

    /** The client: the peer, or the last address before the trusted proxies. */
    Client sender(Client connected, HttpHeaders headers) {
        InetAddress next = connected.address().getAddress();
        if (!isTrusted(next)) {
            OWN.removeFrom(headers);
            return connected;
        }
        OWN.removeLookalikesFrom(headers);
        List<String> chain = new ArrayList<>(
                headers.getAll(FOR).stream().flatMap(COMMA::splitAsStream).toList());
        InetAddress sender = next;
        for (int i = chain.size() - 1; i >= 0 && isTrusted(sender); i--) {
            InetAddress before = address(chain.get(i));
            if (before == null) {
                break;
            }
            sender = before;
        }
        chain.add(next.getHostAddress());
        headers.set(FOR, String.join(", ", chain));
        return sender.equals(next)
                ? connected
                : new Client(new InetSocketAddress(sender, 0), isSecure(connected, headers), Optional.empty());
    }

    /** Some proxies include the port; an IPv6 address has brackets then. */
    private static @Nullable InetAddress address(String text) {
        int colon = text.lastIndexOf(':');
        boolean hasPort = colon > 0 && (text.indexOf(':') == colon || text.charAt(colon - 1) == ']');
        return NetUtil.createInetAddressFromIpAddressString(hasPort ? text.substring(0, colon) : text);
    }

    private boolean isTrusted(InetAddress address) {
        for (Network network : config.trusted()) {
            if (network.contains(address)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSecure(Client connected, HttpHeaders headers) {
        return headers.contains(PROTO) ? headers.containsValue(PROTO, "https", true) : connected.secure();
    }

    /** Adds the headers for the origin. */
    void report(Request request, HttpHeaders toOrigin) {
        Client client = request.client();
        String scheme = client.secure() ? "https" : "http";
        String host = toOrigin.get(HttpHeaderNames.HOST, "");
        if (config.style() == Style.X_FORWARDED || config.style() == Style.BOTH) {
            setIfNone(toOrigin, FOR, client.address().getAddress().getHostAddress());
            setIfNone(toOrigin, PROTO, scheme);
            setIfNone(toOrigin, HOST, host);
        }
        if (config.style() == Style.FORWARDED || config.style() == Style.BOTH) {
            toOrigin.add(FORWARDED, "for=" + node(client) + ";proto=" + scheme + ";host=\"" + host + "\"");
        }
        if (config.requestId() && !toOrigin.contains(REQUEST_ID)) {
            toOrigin.set(REQUEST_ID, id() + id());
        }
        if (config.trace() && !toOrigin.contains(TRACE)) {
            toOrigin.set(TRACE, "00-" + id() + id() + "-" + id() + "-01");
        }
    }

    private static void setIfNone(HttpHeaders headers, AsciiString name, String value) {
        if (!headers.contains(name)) {
            headers.set(name, value);
        }
    }

    /** RFC 7239, section 6: an IPv6 address is bracketed and quoted. */
    private static String node(Client client) {
        InetAddress address = client.address().getAddress();
        return address instanceof Inet6Address ? "\"[" + address.getHostAddress() + "]\"" : address.getHostAddress();
    }

    /** A unique, non-secret id of sixteen digits, mixed as in SplitMix64. */
    private String id() {
        long mixed = ids.addAndGet(STEP);
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return HEX.toHexDigits(mixed ^ (mixed >>> 31));
    }
}
