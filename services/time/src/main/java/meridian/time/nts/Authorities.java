package meridian.time.nts;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import meridian.server.JdkTls;

/** Trusted certificate authorities for NTS servers. */
public final class Authorities {
    private final Supplier<SSLContext> context;

    private Authorities(Supplier<SSLContext> context) {
        this.context = context;
    }

    /** Java's default trust store. Loaded on first use: that is slow, and most nodes need none. */
    public static Authorities known() {
        return new Authorities(() -> {
            try {
                return SSLContext.getDefault();
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("Java has no TLS", e);
            }
        });
    }

    /**
     * Trusts only these certificates.
     *
     * @param certificates one or more, as PEM
     * @throws IllegalArgumentException if there is none, or they cannot be read
     */
    public static Authorities of(byte[] certificates) {
        try {
            Collection<? extends Certificate> all = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(certificates));
            if (all.isEmpty()) {
                throw new IllegalArgumentException("it has no certificate");
            }
            SSLContext trusting = JdkTls.trusting(all);
            return new Authorities(() -> trusting);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("its certificates cannot be read: " + e.getMessage(), e);
        }
    }

    public SSLSocketFactory sockets() {
        return context.get().getSocketFactory();
    }
}
