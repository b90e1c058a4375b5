package meridian.server;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Hashes;

/**
 * The certificates that a port accepts from its peers: those of some CAs, unless their keys are revoked.
 *
 * @param authorities empty if it requires none
 * @param revoked the {@link #keyOf fingerprints} of keys. A renewed certificate has the same key, so it is revoked too
 */
public record Trust(List<X509Certificate> authorities, Set<String> revoked) {
    public static final Trust NONE = new Trust(List.of(), Set.of());

    private static final int FINGERPRINT_BYTES = 16;

    /** Returns the file beside a file of CAs that lists the revoked keys, one on each line. It need not exist. */
    public static Path revokedFile(Path authorities, Disk disk) {
        return Path.of((disk.exists(authorities) ? disk.withoutLinks(authorities) : authorities) + ".revoked");
    }

    public static String keyOf(X509Certificate certificate) {
        return HexFormat.of()
                .formatHex(Hashes.sha256().digest(certificate.getPublicKey().getEncoded()), 0, FINGERPRINT_BYTES);
    }

    public static Set<String> parse(Bytes file) {
        return file.toUtf8().lines().collect(Collectors.toSet());
    }

    public static byte[] encode(Set<String> revoked) {
        return Bytes.utf8(revoked.stream().sorted().map(key -> key + "\n").collect(Collectors.joining()))
                .array();
    }

    public Trust with(X509Certificate authority) {
        return new Trust(
                Stream.concat(authorities.stream(), Stream.of(authority)).toList(), revoked);
    }

    public TrustManager manager() throws SSLException {
        X509TrustManager issuers = JdkTls.trustManager(authorities);
        return revoked.isEmpty() ? issuers : new WithoutRevoked(issuers, revoked);
    }

    /** It checks only clients. A server with a stolen key is excluded by rotating the CAs. */
    private record WithoutRevoked(X509TrustManager issuers, Set<String> revoked) implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            issuers.checkClientTrusted(chain, type);
            if (revoked.contains(keyOf(chain[0]))) {
                throw new CertificateException(
                        "the certificate of " + chain[0].getSubjectX500Principal() + " is revoked");
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            issuers.checkServerTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return issuers.getAcceptedIssuers();
        }
    }
}
