package meridian.node.pki;

import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.component.Production;
import meridian.node.ConfiguredMember;
import meridian.raft.Member;
import meridian.server.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The folder {@code production.keys}: what a node needs before it can open its data and reach the others. The node keeps it current. */
public record KeyFolder(Path folder, Disk disk) {
    public static final String MASTER_KEY = "master.key";
    public static final String KEYRING = "keyring";

    /** The certificate of the user {@code root}, for the commands on this machine. */
    public static final String ROOT_CERTIFICATE = "client-root.crt";

    public static final String ROOT_KEY = "client-root.key";

    /** Has a {@link FirstStart} until the node has applied it. */
    public static final String FIRST_START = "first-start.json";

    /** Lists the other members, so that a node that has lost its data rejoins them instead of starting a second cluster. */
    static final String MEMBERS = "members.json";

    private static final Logger LOG = LoggerFactory.getLogger(KeyFolder.class);

    private record Peer(String id, String peer, String client, String metrics) {}

    /**
     * Returns the certificates of a node's folder, by their names.
     *
     * @param names all for the node's certificate
     */
    public static Map<String, String> certificates(
            Authorities issuer, String id, List<String> names, PublicKey nodeKey, PublicKey rootKey) {
        Instant now = Authority.now();
        Map<String, String> files = new TreeMap<>();
        Map.of(
                        Production.NODES_AUTHORITY,
                        issuer.nodes().certificate(),
                        Production.CLIENTS_AUTHORITY,
                        issuer.clients().certificate(),
                        Production.NODE_CERTIFICATE,
                        issuer.nodes().certify(nodeKey, id, names, Authority.Purpose.NODE, now),
                        ROOT_CERTIFICATE,
                        issuer.clients().certify(rootKey, Access.ROOT, List.of(), Authority.Purpose.CLIENT, now))
                .forEach((name, certificate) ->
                        files.put(name, Bytes.wrap(Authority.pem(certificate)).toUtf8()));
        return files;
    }

    /** Returns all names for the certificate of a node. */
    public static List<String> namesOf(NodeId id, Production production) {
        return Authority.namesOfNode(
                id.name(),
                Stream.concat(Stream.of(production.host()), production.names().stream())
                        .toList());
    }

    static byte[] encode(Stream<Member> members) {
        return Json.encode(
                members.map(each -> new Peer(each.node().name(), each.peer().toString(), each.client(), each.metrics()))
                        .sorted(Comparator.comparing(Peer::id))
                        .toList());
    }

    /** Returns the other members as the node knew them last. A node with data does not need them, so damage is only logged. */
    public List<ConfiguredMember> members() {
        Path file = folder.resolve(MEMBERS);
        if (!disk.exists(file)) {
            return List.of();
        }
        try {
            return Stream.of(Json.decode(disk.read(file), Peer[].class))
                    .map(each -> new ConfiguredMember(
                            new NodeId(each.id), Address.parse(each.peer), each.client, each.metrics))
                    .toList();
        } catch (RuntimeException e) {
            LOG.warn("Ignoring {}, which is damaged: {}", file, e.getMessage());
            return List.of();
        }
    }
}
