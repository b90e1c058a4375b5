package meridian.cli.certificate;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.command.ApiCall;
import meridian.command.ApiClient;
import meridian.command.Failure;
import meridian.command.Screen;
import meridian.node.pki.Authority;
import meridian.node.pki.JoinToken;
import meridian.node.pki.PkiApi;
import meridian.server.CertifiedKey;
import meridian.server.JdkTls;

/** The CA that a node has named on a connection that nothing has authenticated. Only its fingerprint shows whose it is. */
public record ClusterAuthority(Address node, X509Certificate certificate) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    public static ClusterAuthority fetch(Address node) {
        try {
            SSLContext unverified = SSLContext.getInstance("TLS");
            unverified.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            ApiClient api = new ApiClient(node.toString(), Optional.of(unverified::getSocketFactory), Optional.empty());
            String pem = PkiApi.AUTHORITY.send(api, new ApiCall.None(), TIMEOUT);
            return new ClusterAuthority(node, Authority.parse(Bytes.utf8(pem).array()));
        } catch (GeneralSecurityException e) {
            throw new Failure(node + " has not sent a certificate: " + e.getMessage(), e);
        }
    }

    public String fingerprint() {
        return JoinToken.fingerprintOf(certificate);
    }

    /** Returns a client that verifies the node, if the CA is the expected one. */
    public ApiClient clientIf(String expected) {
        if (!fingerprint().equals(expected)) {
            throw new Failure(node + " belongs to another cluster: the fingerprint of its CA is " + fingerprint()
                    + ", not " + expected + ".");
        }
        try {
            SSLContext verified = JdkTls.trusting(List.of(certificate));
            return new ApiClient(node.toString(), Optional.of(verified::getSocketFactory), Optional.empty());
        } catch (SSLException e) {
            throw new Failure("The CA of " + node + " cannot be used: " + e.getMessage(), e);
        }
    }

    /** Writes it to a file, if it has this fingerprint or that of the file, or if there is neither and the user confirms it. */
    public void trust(Path file, Optional<String> expected, Screen screen, Disk disk) {
        List<String> before = fingerprintsIn(file, disk);
        Optional<String> known = expected.or(() -> before.contains(fingerprint())
                ? Optional.of(fingerprint())
                : before.stream().findFirst());
        String shown = "The CA of " + node + " has the fingerprint " + fingerprint() + ".";
        String where = " `meridian member invite` on a node shows the right one.";
        if (known.isEmpty() && !screen.confirm(shown + where + " Is it the same?")) {
            throw new Failure(shown + where + " Confirm it with --fingerprint.");
        }
        if (expected.isEmpty() && known.isPresent() && !known.get().equals(fingerprint())) {
            throw new Failure(shown + " Before, it had another." + where + " Confirm it with --fingerprint.");
        }
        ApiClient verified = clientIf(known.orElse(fingerprint()));
        try {
            // During a rotation the verified node vouches for its other CA.
            disk.replace(
                    file,
                    Bytes.utf8(PkiApi.AUTHORITY.send(verified, new ApiCall.None(), TIMEOUT))
                            .array());
        } catch (Failure e) {
            throw new Failure(
                    e.getMessage() + " If the node's certificate lacks " + node.host()
                            + ", add that to its production.names.",
                    e);
        }
    }

    private static List<String> fingerprintsIn(Path file, Disk disk) {
        try {
            return disk.exists(file)
                    ? CertifiedKey.certificates(Bytes.wrap(disk.read(file))).stream()
                            .map(JoinToken::fingerprintOf)
                            .toList()
                    : List.of();
        } catch (GeneralSecurityException _) {
            return List.of();
        }
    }
}
