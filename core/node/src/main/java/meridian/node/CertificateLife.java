package meridian.node;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.component.NodeReport;
import meridian.server.CertifiedKey;
import meridian.server.TlsFiles;

/**
 * Remaining validity of a node certificate.
 *
 * @param left negative if it has expired
 */
record CertificateLife(Path file, Duration left) {
    /** The certificate or CA that expires first. Files are reread, because they may be renewed while the node runs. */
    static Optional<CertificateLife> shortest(NodeConfig config, Disk disk, long unixMillis) {
        return config.certificateFiles().stream()
                .flatMap(file -> read(file, disk).stream())
                .min(Comparator.comparingLong(NodeReport.Certificate::expiresMillis))
                .map(first -> new CertificateLife(
                        Path.of(first.file()), Duration.ofMillis(first.expiresMillis() - unixMillis)));
    }

    /** All certificates that the node presents. */
    static List<NodeReport.Certificate> shown(NodeConfig config, Disk disk) {
        return Stream.of(config.peer().port().tls(), config.client().tls())
                .flatMap(Optional::stream)
                .map(TlsFiles::certificate)
                .distinct()
                .flatMap(file -> read(file, disk).stream())
                .toList();
    }

    private static Optional<NodeReport.Certificate> read(Path file, Disk disk) {
        try {
            List<X509Certificate> all = CertifiedKey.certificates(Bytes.wrap(disk.read(file)));
            // A file of CAs may still have one that was replaced, so the one that lasts longest counts.
            X509Certificate own = all.getFirst().getBasicConstraints() < 0
                    ? all.getFirst()
                    : Collections.max(
                            all, Comparator.comparing(each -> each.getNotAfter().toInstant()));
            return Optional.of(new NodeReport.Certificate(
                    file.toString(),
                    own.getSubjectX500Principal().getName(),
                    own.getNotAfter().toInstant().toEpochMilli()));
        } catch (GeneralSecurityException | UncheckedIOException _) {
            // The file is being replaced.
            return Optional.empty();
        }
    }
}
