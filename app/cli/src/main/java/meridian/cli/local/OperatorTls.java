package meridian.cli.local;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.Verification;
import java.io.IOException;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import meridian.command.Failure;
import meridian.server.TlsFiles;

/**
 * Mutual TLS to a local node for a user who can read its files: both sides present and trust only the node's own
 * certificate.
 */
final class OperatorTls {
    private OperatorTls() {}

    /** Throws {@link Failure} when the node's files cannot be read. */
    static SSLContext of(TlsFiles tls) {
        try {
            // Unlike the JDK's key manager, this presents the certificate regardless of the issuers that the node
            // requests.
            AdvancedTlsX509KeyManager own = new AdvancedTlsX509KeyManager();
            own.updateIdentityCredentials(tls.certificate().toFile(), tls.key().toFile());
            AdvancedTlsX509TrustManager trust = AdvancedTlsX509TrustManager.newBuilder()
                    .setVerification(Verification.CERTIFICATE_ONLY_VERIFICATION)
                    .build();
            trust.updateTrustCredentials(tls.certificate().toFile());
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {own}, new TrustManager[] {trust}, null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new Failure(
                    "Connecting to the node requires its client.tls files, which cannot be read: " + e.getMessage(), e);
        }
    }
}
