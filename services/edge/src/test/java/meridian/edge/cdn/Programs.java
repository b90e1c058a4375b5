package meridian.edge.cdn;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Third-party programs of the conformance tests. */
final class Programs {
    private Programs() {}

    /** Skips the test if the program is missing; in CI it fails then. */
    static ProcessBuilder command(String... words) {
        boolean isInstalled = Stream.of(System.getenv("PATH").split(":", -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, words[0])));
        assumeTrue(isInstalled || System.getenv("CI") != null, words[0] + " is not installed");
        return new ProcessBuilder(words).redirectErrorStream(true);
    }

    /** Writes {@code web.crt} and {@code web.key}, self-signed for localhost. */
    static void writeCertificate(Path folder) throws Exception {
        X509Bundle identity = new CertificateBuilder()
                .subject("CN=localhost")
                .addSanDnsName("localhost")
                .ecp256()
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(folder.resolve("web.crt"), identity.getCertificatePathPEM());
        Files.writeString(folder.resolve("web.key"), identity.getPrivateKeyPEM());
    }
}
