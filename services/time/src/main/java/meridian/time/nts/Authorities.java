package meridian.time.nts;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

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
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            Collection<? extends Certificate> all = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(certificates));
            for (Certificate certificate : all) {
                store.setCertificateEntry(Integer.toString(store.size()), certificate);
            }
            if (all.isEmpty()) {
                throw new IllegalArgumentException("it has no certificate");
            }
            SSLContext trusting = trusting(store);
            return new Authorities(() -> trusting);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("its certificates cannot be read: " + e.getMessage(), e);
        }
    }

    private static SSLContext trusting(KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    public SSLSocketFactory sockets() {
        return context.get().getSocketFactory();
    }
}
