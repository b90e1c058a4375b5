package meridian.node;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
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
 * How long a certificate of the node is still good.
 *
 * @param left negative when it has ended
 */
record CertificateLife(Path file, Duration left) {
    /** Of the one that ends first. It is read anew, because files may be renewed while the node runs. */
    static Optional<CertificateLife> shortest(NodeConfig config, Disk disk, long unixMillis) {
        return shown(config, disk).stream()
                .min(Comparator.comparingLong(NodeReport.Certificate::endsMillis))
                .map(first ->
                        new CertificateLife(Path.of(first.file()), Duration.ofMillis(first.endsMillis() - unixMillis)));
    }

    /** All that the node shows to others. */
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
            X509Certificate own =
                    CertifiedKey.certificates(Bytes.wrap(disk.read(file))).getFirst();
            return Optional.of(new NodeReport.Certificate(
                    file.toString(),
                    own.getSubjectX500Principal().getName(),
                    own.getNotAfter().toInstant().toEpochMilli()));
        } catch (GeneralSecurityException | UncheckedIOException _) {
            // It is just being replaced.
            return Optional.empty();
        }
    }
}
