package meridian.etcd;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import meridian.server.CertificateNames;
import org.jspecify.annotations.Nullable;

/**
 * The remote end of a connection: its address, and the common name in its certificate. Determined once per connection.
 */
public final class Peer extends ServerTransportFilter {
    private static final Attributes.Key<String> ADDRESS = Attributes.Key.create("peer-address");
    private static final Attributes.Key<String> NAME = Attributes.Key.create("peer-name");

    public static String address(Attributes attributes) {
        String address = attributes.get(ADDRESS);
        return address == null ? "" : address;
    }

    /** Empty if the client presented no certificate, or one without a name. */
    static Optional<String> name(Attributes attributes) {
        return Optional.ofNullable(attributes.get(NAME));
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        Attributes.Builder known = attributes.toBuilder();
        known.set(ADDRESS, host(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
        name(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)).ifPresent(name -> known.set(NAME, name));
        return known.build();
    }

    /** Empty where there is none. */
    static String host(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress socket && socket.getAddress() != null
                ? socket.getAddress().getHostAddress()
                : "";
    }

    private static Optional<String> name(@Nullable SSLSession session) {
        if (session == null) {
            return Optional.empty();
        }
        try {
            Certificate[] chain = session.getPeerCertificates();
            return chain[0] instanceof X509Certificate certificate
                    ? CertificateNames.common(certificate)
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }
}
