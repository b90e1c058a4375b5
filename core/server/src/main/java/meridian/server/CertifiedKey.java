package meridian.server;

import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import meridian.base.Bytes;

/**
 * A certificate with its key.
 *
 * @param chain the certificate, followed by its issuers
 */
public record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {
    /** @throws GeneralSecurityException if the certificate or key is invalid, or they do not match */
    public static CertifiedKey parse(Bytes certificate, Bytes key) throws GeneralSecurityException {
        List<X509Certificate> chain = certificates(certificate);
        X509Certificate own = chain.getFirst();
        byte[] encoded = PemKey.read(key, own.getPublicKey());
        PrivateKey parsed = KeyFactory.getInstance(own.getPublicKey().getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(encoded));
        CertifiedKey identity = new CertifiedKey(chain, parsed);
        identity.checkThatBothBelongTogether();
        return identity;
    }

    public static List<X509Certificate> certificates(Bytes pem) throws GeneralSecurityException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (var each :
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem.array()))) {
            certificates.add((X509Certificate) each);
        }
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("there is no certificate in the file");
        }
        return certificates;
    }

    /** A builder for a server that presents this certificate. */
    public SslContextBuilder serverBuilder() {
        SslContextBuilder builder = key instanceof RemoteKey
                ? SslContextBuilder.forServer(new RemoteKey.ServerKeyManager(this))
                        .sslProvider(SslProvider.JDK)
                : SslContextBuilder.forServer(key, chain);
        return builder.keyStoreType(JdkTls.KEY_STORE_TYPE);
    }

    /** While files are being replaced, one may be new and the other old. */
    private void checkThatBothBelongTogether() throws GeneralSecurityException {
        byte[] sample = {1};
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> key.getAlgorithm();
                });
        signature.initSign(key);
        signature.update(sample);
        byte[] signed = signature.sign();
        signature.initVerify(chain.getFirst().getPublicKey());
        signature.update(sample);
        if (!signature.verify(signed)) {
            throw new GeneralSecurityException("the key is not that of the certificate");
        }
    }

    /** Its lower-case host names; the common name counts only if there are no others (RFC 6125). */
    public List<String> names() throws GeneralSecurityException {
        X509Certificate own = chain.getFirst();
        return CertificateNames.hosts(own)
                .orElseGet(() -> CertificateNames.common(own).stream().toList())
                .stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
    }
}
