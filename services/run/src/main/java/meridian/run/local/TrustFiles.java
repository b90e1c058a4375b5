package meridian.run.local;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import meridian.base.Bytes;
import meridian.server.CertifiedKey;
import meridian.server.JdkTls;
import meridian.server.Refusal;

/**
 * The files with which an instance verifies the nodes. Many clients have no setting for a CA, so it is also added to those that the
 * instance's runtime trusts by default.
 */
record TrustFiles(Path folder, Map<String, Bytes> contents) {
    private static final String AUTHORITIES = "nodes-authority.crt";
    private static final String BUNDLE = "all-authorities.crt";
    private static final String KEY_STORE = "all-authorities.jks";

    /**
     * @param folder in which the instance will find them
     * @param authorities the nodes' CAs, in PEM
     */
    static TrustFiles of(Path folder, Bytes authorities) {
        try {
            List<X509Certificate> all = new ArrayList<>(CertifiedKey.certificates(authorities));
            all.addAll(JdkTls.defaultAuthorities());
            // Unlike PKCS #12, this format can be read without its password.
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            StringBuilder pem = new StringBuilder();
            for (X509Certificate each : all) {
                store.setCertificateEntry("ca-" + store.size(), each);
                pem.append("-----BEGIN CERTIFICATE-----\n")
                        .append(Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(each.getEncoded()))
                        .append("\n-----END CERTIFICATE-----\n");
            }
            ByteArrayOutputStream stored = new ByteArrayOutputStream();
            store.store(stored, new char[0]);
            return new TrustFiles(
                    folder,
                    Map.of(
                            AUTHORITIES,
                            authorities,
                            BUNDLE,
                            Bytes.utf8(pem.toString()),
                            KEY_STORE,
                            Bytes.wrap(stored.toByteArray())));
        } catch (GeneralSecurityException | IOException e) {
            throw new Refusal(REFUSED, "failed to write the CA certificates for the instance: " + e.getMessage(), e);
        }
    }

    Path authorities() {
        return folder.resolve(AUTHORITIES);
    }

    /** Returns the variables for Java, for Node.js, and for Go and the users of OpenSSL. */
    Map<String, String> variables() {
        return Map.of(
                "JDK_JAVA_OPTIONS", "-Djavax.net.ssl.trustStore=" + folder.resolve(KEY_STORE),
                "NODE_EXTRA_CA_CERTS", authorities().toString(),
                "SSL_CERT_FILE", folder.resolve(BUNDLE).toString());
    }
}
