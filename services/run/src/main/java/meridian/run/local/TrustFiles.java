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
import meridian.base.Disk;
import meridian.server.CertifiedKey;
import meridian.server.JdkTls;
import meridian.server.Refusal;

/**
 * The files with which an instance verifies the nodes. Many clients have no setting for a CA, so it is also added to those that the
 * instance's runtime trusts by default.
 */
record TrustFiles(Path folder) {
    /** @param authorities the nodes' CAs, in PEM */
    static TrustFiles write(Path folder, Bytes authorities, Disk disk) {
        TrustFiles files = new TrustFiles(folder);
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
            Map<Path, byte[]> contents = Map.of(
                    files.authorities(),
                    authorities.array(),
                    files.bundle(),
                    Bytes.utf8(pem.toString()).array(),
                    files.keyStore(),
                    stored.toByteArray());
            disk.replace(contents);
            // The instance may run as another user.
            contents.keySet().forEach(disk::share);
            return files;
        } catch (GeneralSecurityException | IOException e) {
            throw new Refusal(REFUSED, "failed to write the CA certificates for the instance: " + e.getMessage(), e);
        }
    }

    Path authorities() {
        return folder.resolve("nodes-authority.crt");
    }

    private Path bundle() {
        return folder.resolve("all-authorities.crt");
    }

    private Path keyStore() {
        return folder.resolve("all-authorities.jks");
    }

    /** Returns the variables for Java, for Node.js, and for Go and the users of OpenSSL. */
    Map<String, String> variables() {
        return Map.of(
                "JDK_JAVA_OPTIONS", "-Djavax.net.ssl.trustStore=" + keyStore(),
                "NODE_EXTRA_CA_CERTS", authorities().toString(),
                "SSL_CERT_FILE", bundle().toString());
    }
}
