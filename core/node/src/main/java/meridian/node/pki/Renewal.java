package meridian.node.pki;

import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.component.Production;
import meridian.node.NodeConfig;
import meridian.server.CertifiedKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the certificates in a node's files current. No key changes, so replacing one file is atomic, and the ports reload it. */
record Renewal(NodeConfig config, Disk disk) {
    private static final Logger LOG = LoggerFactory.getLogger(Renewal.class);

    /** Returns the files that are due, but that the node cannot replace. */
    List<Path> run(Authorities authorities, Instant now) {
        config.production().ifPresent(production -> reissue(production, authorities, now));
        List<Path> failed = new ArrayList<>();
        for (Path file : config.certificateFiles()) {
            try {
                List<X509Certificate> old = read(file);
                write(
                        file,
                        old.stream().map(each -> authorities.current(each, now)).toList());
            } catch (UncheckedIOException e) {
                LOG.debug("Failed to renew {}", file, e);
                failed.add(file);
            }
        }
        return failed;
    }

    /** After a restore the folder's certificates are from other CAs, and after a change of the configuration they lack a name. */
    private void reissue(Production production, Authorities authorities, Instant now) {
        Path keys = production.keys();
        write(
                keys.resolve(Production.NODES_AUTHORITY),
                List.of(authorities.nodes().certificate()));
        write(
                keys.resolve(Production.CLIENTS_AUTHORITY),
                List.of(authorities.clients().certificate()));
        NodeId id = config.node().id();
        List<String> names = KeyFolder.namesOf(id, production);
        Path own = keys.resolve(Production.NODE_CERTIFICATE);
        for (X509Certificate old : read(own)) {
            if (!authorities.nodes().hasIssued(old) || !Authority.hasHosts(old, names)) {
                write(
                        own,
                        List.of(authorities
                                .nodes()
                                .certify(old.getPublicKey(), id.name(), names, Authority.Purpose.NODE, now)));
            }
        }
        Path root = keys.resolve(KeyFolder.ROOT_CERTIFICATE);
        for (X509Certificate old : read(root)) {
            if (!authorities.clients().hasIssued(old)) {
                write(root, List.of(authorities.clients().renew(old, Authority.Purpose.CLIENT, now)));
            }
        }
    }

    /** Returns none if the file is missing or damaged. Whatever uses it reports that. */
    private List<X509Certificate> read(Path file) {
        try {
            return CertifiedKey.certificates(Bytes.wrap(disk.read(file)));
        } catch (GeneralSecurityException | UncheckedIOException _) {
            return List.of();
        }
    }

    private void write(Path file, List<X509Certificate> certificates) {
        if (!certificates.equals(read(file))) {
            ByteArrayOutputStream pem = new ByteArrayOutputStream();
            certificates.forEach(each -> pem.writeBytes(Authority.pem(each)));
            disk.replace(disk.withoutLinks(file), pem.toByteArray());
            LOG.info("Renewed {}", file);
        }
    }
}
