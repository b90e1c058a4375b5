package meridian.edge.faults;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import meridian.server.JdkTls;

/** Certificates for one host, and clients that trust them all. */
final class Papers {
    private final Path folder;
    private final X509Bundle authority;

    Papers(Path folder) throws Exception {
        this.folder = folder;
        this.authority = new CertificateBuilder()
                .subject("CN=authority")
                .ecp256()
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    /** Writes a new certificate and key, and returns them as listener configuration. */
    String issue(String name) throws Exception {
        X509Bundle bundle = new CertificateBuilder()
                .subject("CN=localhost")
                .ecp256()
                .addSanDnsName("localhost")
                .buildIssuedBy(authority);
        Path certificate = Files.writeString(folder.resolve(name + ".crt"), bundle.getCertificatePathPEM());
        Path key = Files.writeString(folder.resolve(name + ".key"), bundle.getPrivateKeyPEM());
        return "{certificate: %s, key: %s}".formatted(certificate, key);
    }

    SSLContext trusting() throws Exception {
        return JdkTls.trusting(List.of(authority.getCertificate()));
    }
}
