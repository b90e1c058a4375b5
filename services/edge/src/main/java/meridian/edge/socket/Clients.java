package meridian.edge.socket;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import meridian.edge.request.Client;
import meridian.server.ConnectionLimit;
import org.jspecify.annotations.Nullable;

/** Identifies the client of an accepted connection. */
public final class Clients {
    private static final AttributeKey<InetSocketAddress> ADDRESS = AttributeKey.valueOf(Clients.class, "address");

    private static final AttributeKey<ConnectionLimit.Connection> PLACE = AttributeKey.valueOf(Clients.class, "place");

    private Clients() {}

    /** Call once after the TLS handshake, not per request: it inspects the certificate. */
    public static Client of(Channel connection) {
        SslHandler tls = connection.pipeline().get(SslHandler.class);
        return new Client(address(connection), tls != null, tls == null ? Optional.empty() : subject(tls));
    }

    /** Whether the connection uses TLS, even if the handshake is pending. */
    public static boolean isSecure(Channel connection) {
        return Tls.isIn(connection.pipeline());
    }

    /** The client's address; with the PROXY protocol, the one from the header. */
    public static InetSocketAddress address(Channel connection) {
        InetSocketAddress reported = connection.attr(ADDRESS).get();
        return reported == null ? (InetSocketAddress) connection.remoteAddress() : reported;
    }

    static void admit(Channel connection, ConnectionLimit.@Nullable Connection place) {
        connection.attr(PLACE).set(place);
    }

    static ConnectionLimit.Connection admitted(Channel connection) {
        return Objects.requireNonNull(connection.attr(PLACE).get(), "it was admitted before it got a loop");
    }

    /** The client has sent a request, so its connection keeps its slot. */
    public static void requested(Channel connection) {
        ConnectionLimit.Connection place = connection.attr(PLACE).get();
        if (place != null) {
            place.requested();
        }
    }

    static void report(Channel connection, InetSocketAddress address) {
        connection.attr(ADDRESS).set(address);
    }

    private static Optional<String> subject(SslHandler tls) {
        try {
            return Optional.of(tls.engine().getSession().getPeerPrincipal().getName());
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }
}
