package meridian.kafka.security;

import java.security.cert.X509Certificate;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;
import meridian.server.CertificateNames;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;

/** Builds a connection's principal: a node, the user of a login or certificate, or anonymous. */
public final class PrincipalBuilder extends DefaultKafkaPrincipalBuilder {
    /** The principal type of nodes. No user has it, regardless of name. */
    static final String NODE = "Node";

    private static final Set<String> OF_NODES = Set.of("BROKERS", "CONTROLLERS");

    public PrincipalBuilder() {
        super(null, null);
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
        if (OF_NODES.contains(context.listenerName())) {
            return new KafkaPrincipal(NODE, "node");
        }
        return switch (context) {
            case SaslAuthenticationContext sasl -> user(sasl.server().getAuthorizationID());
            case SslAuthenticationContext tls -> certified(tls);
            default -> KafkaPrincipal.ANONYMOUS;
        };
    }

    private static KafkaPrincipal certified(SslAuthenticationContext context) {
        try {
            return CertificateNames.common((X509Certificate) context.session().getPeerCertificates()[0])
                    .map(PrincipalBuilder::user)
                    .orElse(KafkaPrincipal.ANONYMOUS);
        } catch (SSLPeerUnverifiedException _) {
            return KafkaPrincipal.ANONYMOUS;
        }
    }

    private static KafkaPrincipal user(String name) {
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
    }
}
