package meridian.cli.certificate;

import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import meridian.base.Disk;
import meridian.command.Failure;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.util.IPAddress;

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
    private static final List<String> HERE = List.of("localhost", "127.0.0.1", "::1");
    private static final Pattern HOST_NAME = Pattern.compile("(\\*\\.)?[a-zA-Z0-9_][a-zA-Z0-9._-]*");
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,62}");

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
        Authority.create("meridian clients").write(folder, CLIENTS, disk);
        issueClient(ROOT);
        // Written last, because it marks the set as complete.
        Authority.create("meridian nodes").write(folder, NODES, disk);
    }

    /** @param hosts names and addresses under which clients reach the node, besides this machine's own */
    public void issueNode(String id, List<String> hosts) {
        authority(NODES).issue(folder, id, id, names(id, hosts), Authority.Purpose.NODE, disk);
    }

    /** Reads the CA, and returns a function from a node's own public key to its certificate in PEM. */
    public Function<PublicKey, byte[]> nodeSigner(String id, List<String> hosts) {
        Authority authority = authority(NODES);
        List<GeneralName> names = names(id, hosts);
        return key -> Authority.pem(authority.certify(key, id, names, Authority.Purpose.NODE));
    }

    /** Returns the names in a node's certificate, and refuses invalid ones. */
    static List<GeneralName> names(String id, List<String> hosts) {
        if (List.of(NODES, CLIENTS, clientFile(ROOT)).contains(id)) {
            throw new Failure(
                    "A node cannot be called '" + id + "': its certificate would replace the one of that name.");
        }
        List<GeneralName> names = new ArrayList<>(List.of(new GeneralName(GeneralName.dNSName, require(id))));
        HERE.forEach(host -> names.add(name(host)));
        hosts.forEach(host -> names.add(name(host)));
        return names;
    }

    void issueClient(String name) {
        authority(CLIENTS).issue(folder, clientFile(require(name)), name, List.of(), Authority.Purpose.CLIENT, disk);
    }

    /** Replaces the certificates of both CAs and all in the folder that they have issued, and returns their files. No key changes. */
    List<Path> renew() {
        Authority nodes = authority(NODES).renewed();
        Authority clients = authority(CLIENTS).renewed();
        Map<Path, X509Certificate> renewed =
                new TreeMap<>(Map.of(nodesAuthority(), nodes.certificate(), clientsAuthority(), clients.certificate()));
        for (Path file : disk.list(folder)) {
            if (!file.toString().endsWith(".crt") || renewed.containsKey(file)) {
                continue;
            }
            try {
                X509Certificate old = Authority.parse(disk.read(file));
                if (nodes.hasIssued(old)) {
                    renewed.put(file, nodes.renew(old, Authority.Purpose.NODE));
                } else if (clients.hasIssued(old)) {
                    renewed.put(file, clients.renew(old, Authority.Purpose.CLIENT));
                }
            } catch (CertificateException e) {
                throw new Failure(
                        file + " is not a certificate (" + e.getMessage() + "). Move it away; nothing was renewed.", e);
            }
        }
        renewed.forEach((file, certificate) -> disk.replace(file, Authority.pem(certificate)));
        return List.copyOf(renewed.keySet());
    }

    private Authority authority(String name) {
        if (!disk.exists(certificate(name))) {
            throw new Failure("There is no authority in " + folder + ". Create one: ./meridian cert init");
        }
        return Authority.read(folder, name, disk);
    }

    private static GeneralName name(String host) {
        if (IPAddress.isValid(host)) {
            return new GeneralName(GeneralName.iPAddress, host);
        }
        if (!HOST_NAME.matcher(host).matches()) {
            throw new Failure("'" + host
                    + "' is no host name or address: write it in ASCII, without a scheme, a port or spaces.");
        }
        return new GeneralName(GeneralName.dNSName, host);
    }

    private static String require(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new Failure("'" + name + "' cannot be a certificate's name: use 1 to 63 letters, digits, dots, dashes"
                    + " and underscores.");
        }
        return name;
    }
}
