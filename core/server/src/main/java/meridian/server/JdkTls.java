package meridian.server;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * TLS contexts and key stores of the JDK's provider. Netty's builder is slow to start for this provider: its self-test loads
 * Bouncy Castle and validates an RSA key.
 */
public final class JdkTls {
    /** These key stores exist only in memory. The default, PKCS #12, runs PBKDF2 to store a key and again to read it. */
    static final String KEY_STORE_TYPE = "JKS";

    private static final char[] NO_PASSWORD = {};

    private JdkTls() {}

    /** A context that presents no certificate and trusts only the given ones. */
    public static SSLContext trusting(Collection<? extends Certificate> trusted) throws SSLException {
        return create(new KeyManager[0], trustManager(trusted));
    }

    /** Returns the certificates that this JVM trusts by default. */
    public static List<X509Certificate> defaultAuthorities() throws GeneralSecurityException {
        TrustManagerFactory defaults = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        defaults.init((KeyStore) null);
        return List.of(((X509TrustManager) defaults.getTrustManagers()[0]).getAcceptedIssuers());
    }

    /** A context that presents the identity's certificate and trusts only the given ones. */
    public static SSLContext context(CertifiedKey identity, Trust trust) throws SSLException {
        if (identity.key() instanceof RemoteKey) {
            return create(new KeyManager[] {new RemoteKey.ServerKeyManager(identity)}, trust.manager());
        }
        try {
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(keyStore(identity), NO_PASSWORD);
            return create(keys.getKeyManagers(), trust.manager());
        } catch (GeneralSecurityException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    private static KeyStore keyStore(CertifiedKey identity) throws SSLException {
        try {
            KeyStore store = emptyStore();
            store.setKeyEntry(
                    "key", identity.key(), NO_PASSWORD, identity.chain().toArray(Certificate[]::new));
            return store;
        } catch (GeneralSecurityException | IOException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    private static KeyStore trustStore(Collection<? extends Certificate> trusted) throws SSLException {
        try {
            KeyStore store = emptyStore();
            for (Certificate certificate : trusted) {
                store.setCertificateEntry("trusted-" + store.size(), certificate);
            }
            return store;
        } catch (GeneralSecurityException | IOException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    static X509TrustManager trustManager(Collection<? extends Certificate> trusted) throws SSLException {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trustStore(trusted));
            return (X509TrustManager) trust.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    private static SSLContext create(KeyManager[] keys, TrustManager trust) throws SSLException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KEY_STORE_TYPE);
        store.load(null, null);
        return store;
    }
}
