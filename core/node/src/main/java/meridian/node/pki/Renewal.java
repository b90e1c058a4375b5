package meridian.node.pki;

import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.component.Production;
import meridian.node.NodeConfig;
import meridian.server.CertifiedKey;
import meridian.server.Trust;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the certificates in a node's files current. No key changes, so replacing one file is atomic, and the ports reload it. */
record Renewal(NodeConfig config, Disk disk) {
    private static final Logger LOG = LoggerFactory.getLogger(Renewal.class);

    /** Returns the files that are due, but that the node cannot replace. */
    List<Path> run(Issuers issuers, Instant now) {
        config.production().ifPresent(production -> reissue(production, issuers, now));
        List<Path> failed = new ArrayList<>();
        for (Path file : config.certificateFiles()) {
            try {
                write(file, issuers.update(read(file), now));
            } catch (UncheckedIOException e) {
                LOG.debug("Failed to renew {}", file, e);
                failed.add(file);
            }
        }
        return failed;
    }

    /** Writes the revoked keys beside each file of CAs. Returns the files that it cannot write. */
    List<Path> writeRevoked(Set<String> keys) {
        List<Path> failed = new ArrayList<>();
        for (Path authorities : config.authorityFiles()) {
            Path file = Trust.revokedFile(authorities, disk);
            try {
                // A restored or lagging replica may lack some, and no key is ever reinstated.
                Set<String> all =
                        new HashSet<>(disk.exists(file) ? Trust.parse(Bytes.wrap(disk.read(file))) : Set.of());
                if (all.addAll(keys)) {
                    disk.replace(file, Trust.encode(all));
                }
            } catch (UncheckedIOException e) {
                LOG.debug("Failed to write {}", file, e);
                failed.add(file);
            }
        }
        return failed;
    }

    /** After a restore the folder's certificates are from other CAs, and after a change of the configuration they lack a name. */
    private void reissue(Production production, Issuers issuers, Instant now) {
        Authorities authorities = issuers.current();
        Path keys = production.keys();
        write(keys.resolve(Production.NODES_AUTHORITY), issuers.trusted(Authorities::nodes));
        write(keys.resolve(Production.CLIENTS_AUTHORITY), issuers.trusted(Authorities::clients));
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
