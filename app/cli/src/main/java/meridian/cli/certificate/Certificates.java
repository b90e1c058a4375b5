package meridian.cli.certificate;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.command.Failure;
import meridian.command.Screen;
import meridian.node.pki.Authorities;
import meridian.node.pki.Authority;
import meridian.server.CertifiedKey;

/**
 * The certificates of a cluster, in an owner-only folder. Nodes and clients have separate CAs, so that a client cannot
 * impersonate a node.
 */
public record Certificates(Path folder, Disk disk) {
    /** The user whose certificate is equivalent to root's password. */
    public static final String ROOT = "root";

    private static final String NODES = "nodes-authority";
    private static final String CLIENTS = "clients-authority";
    private static final String FOLDER = "certs";
    private static final Duration WARNING_TIME = Duration.ofDays(30);
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,62}");

    /** Warns of a file whose certificates expire soon, and refuses one whose have. A handshake would fail without a reason. */
    public static void requireValid(Path file, Screen screen, Disk disk) {
        Instant end;
        try {
            end = CertifiedKey.certificates(Bytes.wrap(disk.read(file))).stream()
                    .map(each -> each.getNotAfter().toInstant())
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        } catch (GeneralSecurityException | UncheckedIOException _) {
            // The connection reports a file that cannot be used.
            return;
        }
        String remedy = " Run ./meridian cert renew where the CAs are, and copy the new file.";
        if (end.isBefore(Authority.now())) {
            throw new Failure("The certificate in " + file + " expired at " + end + "." + remedy);
        }
        if (end.isBefore(Authority.now().plus(WARNING_TIME))) {
            screen.remark("The certificate in " + file + " expires at " + end + "." + remedy);
        }
    }

    public static Certificates in(Path clusterFolder, Disk disk) {
        return new Certificates(clusterFolder.resolve(FOLDER), disk);
    }

    public boolean exist() {
        return disk.exists(nodesAuthority());
    }

    public Path nodesAuthority() {
        return folder.resolve(NODES + ".crt");
    }

    public Path clientsAuthority() {
        return folder.resolve(CLIENTS + ".crt");
    }

    public Path certificate(String file) {
        return folder.resolve(file + ".crt");
    }

    public Path key(String file) {
        return folder.resolve(file + ".key");
    }

    public static String clientFile(String name) {
        return "client-" + name;
    }

    /** Creates the CAs, which must not exist yet, and a client certificate for root. */
    public void create() {
        if (exist()) {
            throw new Failure(
                    "There are certificates in " + folder
                            + " already. To create new ones, move that folder away; all certificates issued so far become invalid.");
        }
        disk.createPrivateFolder(folder);
        write(CLIENTS, Authority.create("meridian clients"));
        issueClient(ROOT);
        // Written last, because it marks the set as complete.
        write(NODES, Authority.create("meridian nodes"));
    }

    /** @param hosts names and addresses under which clients reach the node, besides this machine's own */
    public void issueNode(String id, List<String> hosts) {
        issue(authority(NODES), id, id, names(id, hosts), Authority.Purpose.NODE);
    }

    /** Reads the CA, and returns a function from a node's own public key to its certificate in PEM. */
    public Function<PublicKey, byte[]> nodeSigner(String id, List<String> hosts) {
        Authority authority = authority(NODES);
        List<String> names = names(id, hosts);
        return key -> Authority.pem(authority.certify(key, id, names, Authority.Purpose.NODE, Authority.now()));
    }

    /** Returns the names in a node's certificate, and refuses invalid ones. */
    static List<String> names(String id, List<String> hosts) {
        if (List.of(NODES, CLIENTS, clientFile(ROOT)).contains(id)) {
            throw new Failure(
                    "A node cannot be called '" + id + "': its certificate would replace the one of that name.");
        }
        for (String host : hosts) {
            if (!Authority.isHost(host)) {
                throw new Failure("'" + host
                        + "' is no host name or address: write it in ASCII, without a scheme, a port or spaces.");
            }
        }
        return Authority.namesOfNode(require(id), hosts);
    }

    void issueClient(String name) {
        issue(authority(CLIENTS), clientFile(require(name)), name, List.of(), Authority.Purpose.CLIENT);
    }

    private void issue(Authority issuer, String file, String name, List<String> hosts, Authority.Purpose purpose) {
        KeyPair keys = Authority.newKeys();
        write(file, issuer.certify(keys.getPublic(), name, hosts, purpose, Authority.now()), keys.getPrivate());
    }

    private void write(String file, Authority authority) {
        write(file, authority.certificate(), authority.key());
    }

    private void write(String file, X509Certificate certificate, PrivateKey key) {
        disk.replace(key(file), Authority.pem(key));
        // The folder is owner-only, but the key may be copied to a node's machine with its permissions.
        disk.hide(key(file));
        disk.replace(certificate(file), Authority.pem(certificate));
    }

    /** Replaces the certificates of both CAs and all in the folder that they have issued, and returns their files. No key changes. */
    List<Path> renew() {
        Authority nodes = authority(NODES).renewed(Authority.now());
        Authority clients = authority(CLIENTS).renewed(Authority.now());
        Map<Path, X509Certificate> renewed =
                new TreeMap<>(Map.of(nodesAuthority(), nodes.certificate(), clientsAuthority(), clients.certificate()));
        for (Path file : disk.list(folder)) {
            if (!file.toString().endsWith(".crt") || renewed.containsKey(file)) {
                continue;
            }
            try {
                X509Certificate old = Authority.parse(disk.read(file));
                if (nodes.hasIssued(old)) {
                    renewed.put(file, nodes.renew(old, Authority.Purpose.NODE, Authority.now()));
                } else if (clients.hasIssued(old)) {
                    renewed.put(file, clients.renew(old, Authority.Purpose.CLIENT, Authority.now()));
                }
            } catch (GeneralSecurityException e) {
                throw new Failure(
                        file + " is not a certificate (" + e.getMessage() + "). Move it away; nothing was renewed.", e);
            }
        }
        renewed.forEach((file, certificate) -> disk.replace(file, Authority.pem(certificate)));
        return List.copyOf(renewed.keySet());
    }

    /** Returns both CAs with their keys. */
    public Authorities authorities() {
        return new Authorities(authority(NODES), authority(CLIENTS));
    }

    private Authority authority(String name) {
        if (!disk.exists(certificate(name))) {
            throw new Failure("There is no authority in " + folder + ". Create one: ./meridian cert init");
        }
        try {
            return Authority.parse(Bytes.wrap(disk.read(certificate(name))), Bytes.wrap(disk.read(key(name))));
        } catch (GeneralSecurityException e) {
            throw new Failure("The authority in " + folder + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static String require(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new Failure("'" + name + "' cannot be a certificate's name: use 1 to 63 letters, digits, dots, dashes"
                    + " and underscores.");
        }
        return name;
    }
}
