package meridian.node;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.access.AccessConfig;
import meridian.access.AuditConfig;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.component.Component;
import meridian.component.Production;
import meridian.net.LinkLimits;
import meridian.raft.RaftConfig;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.server.encryption.EncryptionConfig;
import meridian.server.sandbox.SandboxConfig;
import meridian.store.StoreConfig;
import meridian.store.rocks.StorageConfig;

/**
 * All sections of a node's configuration file, in the order of the guide.
 *
 * @param text the file's content
 */
record ConfigSections(List<Component<?>> components, String text) {
    static final Kind<NodeId> NODE_ID =
            Kind.of("a node id: 1 to 63 letters, digits, dots, dashes and underscores, such as n1", "n1", NodeId::new);

    NodeConfig read(Fields file) {
        NodeConfig.Self self = file.group("node", ConfigSections::readSelf, "This node.");
        Optional<Production> production = ProductionDefaults.read(file, components);
        NodeConfig.Cluster cluster = file.group("cluster", ConfigSections::readCluster, "The cluster it belongs to.");
        PeerPort peer = file.group("peer", ConfigSections::readPeer, "The port for the other nodes.");
        Address metrics =
                file.group("metrics", ConfigSections::readMetrics, "The port for metrics, health and status.");
        List<ConfiguredComponent<?>> configured = new ArrayList<>();
        components.forEach(
                component -> configured.add(ConfiguredComponent.read(component, file, self.allowInsecure())));
        NodeConfig.Store store = file.group("store", ConfigSections::readStore, "The key-value store and its limits.");
        AccessConfig access = file.group("access", AccessConfig::read, "Logins, once access control is on.");
        Optional<EncryptionConfig> encryption = file.optionalGroup(
                "encryption",
                EncryptionConfig::read,
                "Encryption at rest. It is chosen when a cluster is created or restored, and is the same on all nodes.");
        AuditConfig audit = file.group("audit", AuditConfig::read, "The audit log, `audit.jsonl` in the data folder.");
        NodeConfig.Raft raft = file.group("raft", ConfigSections::readRaft, "Consensus and the replicated log.");
        LinkLimits net = file.group("net", LinkLimits::read, "The links between the nodes.");
        NodeConfig.Links links = file.group("links", ConfigSections::readLinks, "Network fault simulation.");
        NodeConfig.Log log = file.group("log", ConfigSections::readLog, "The node's log.");
        return new NodeConfig(
                self,
                production,
                cluster,
                new NodeConfig.Peer(peer.port(), peer.secretFile(), net),
                new PortConfig(metrics, NodeConfig.clientPort(configured).port().tls()),
                configured,
                store,
                access,
                encryption,
                audit,
                raft,
                links,
                log,
                text);
    }

    private static NodeConfig.Store readStore(Fields fields) {
        return new NodeConfig.Store(StorageConfig.read(fields), StoreConfig.read(fields));
    }

    private static NodeConfig.Raft readRaft(Fields fields) {
        return new NodeConfig.Raft(
                RaftConfig.Timeouts.read(fields),
                RaftConfig.Limits.read(fields),
                fields.value(
                        "appends-in-flight", Kinds.COUNT, "8", "Maximum number of in-flight appends per follower."));
    }

    private static NodeConfig.Self readSelf(Fields fields) {
        return new NodeConfig.Self(
                fields.value(
                        "id",
                        NODE_ID,
                        "n1",
                        "This node's name. It stays the same for as long as the node keeps its data."),
                fields.value("region", Kinds.NAME, "local", "The node's region. Shown by `meridian status`."),
                fields.value("zone", Kinds.NAME, "local", "The node's zone: its failure domain within the region."),
                fields.folder()
                        .resolve(fields.value(
                                "data",
                                Kinds.FILE,
                                "data/n1",
                                "The node's data folder: identity, log, store, `node.log`. Each node needs its own.")),
                fields.value(
                        "stop-timeout",
                        Kinds.PERIOD,
                        "10s",
                        "Graceful shutdown timeout, after which the process exits anyway. No acknowledged write is lost."),
                fields.value(
                        "event-loops",
                        Kinds.COUNT_OR_NONE,
                        "0",
                        "Event loop threads for all client and peer connections. 0 uses one per processor, and at least two."),
                fields.value(
                        "disk-reserve",
                        Kinds.BYTES,
                        "2GiB",
                        "Free space reserved for the store and the logs; at most a tenth of the disk. At the reserve all components refuse writes; only the store continues."),
                fields.value(
                        "allow-insecure",
                        Kinds.YES_OR_NO,
                        "false",
                        "Allows all ports except `peer.listen` beyond loopback without TLS: traffic can be intercepted, and while access control is off every client has full access. The log and `meridian status` warn about it. For containers in development, fully trusted networks, or behind an authenticating proxy."),
                SandboxConfig.read(fields));
    }

    private static NodeConfig.Cluster readCluster(Fields fields) {
        return new NodeConfig.Cluster(
                fields.value(
                        "name",
                        Kinds.NAME,
                        "meridian",
                        "The cluster's name. Nodes connect only to peers with the same name, and a data folder is bound to it."),
                fields.groups(
                        "members",
                        ConfiguredMember::read,
                        "The initial members of a new cluster, including this node; the same on all of them. Empty: this node alone. Once the cluster has data, change membership with `meridian member`, not here."),
                fields.optionalGroup(
                        "self",
                        ConfiguredMember::read,
                        "This node, if `cluster.members` does not list it. It then joins those members after `meridian member add`, so that all nodes can share one file."),
                fields.value(
                        "dead-after",
                        Kinds.PERIOD,
                        "10s",
                        "A member is suspect when its heartbeats are late or its connection is lost, and dead when a majority of the voters has suspected it for this time. Requests to all nodes do not wait for a dead one."),
                fields.value(
                        "keep-deleted",
                        Kinds.PERIOD_OR_NONE,
                        "7d",
                        "How long a deleted application, database or volume can be brought back. `0s` erases it at once."));
    }

    private record PeerPort(PortConfig port, Optional<Path> secretFile) {
        PeerPort {
            port.requireClosed("peer.listen", "peer.tls");
        }
    }

    private static PeerPort readPeer(Fields fields) {
        Address listen = fields.value(
                "listen",
                Kinds.ADDRESS,
                "127.0.0.1:2380",
                "The address for peer connections. Beyond loopback it always requires `peer.tls` with mutual authentication.");
        Optional<TlsFiles> tls = fields.optionalGroup(
                "tls", ConfigSections::readPeerTls, "TLS for this port; all nodes present certificates.");
        Optional<Path> secretFile = fields.value(
                "secret-file",
                Kinds.FILE.orNothing(),
                "",
                "File with a shared secret that authenticates the nodes of the cluster. For clusters on loopback without `peer.tls`; `meridian up` creates one. With TLS, it is only the default key of applications' secrets. Only the node's user should be able to read it.");
        return new PeerPort(new PortConfig(listen, tls), secretFile.map(fields.folder()::resolve));
    }

    private static TlsFiles readPeerTls(Fields fields) {
        Path authorities =
                fields.required("authorities", Kinds.FILE, "PEM file with the CAs that sign peer certificates.");
        return TlsFiles.read(fields, Optional.of(authorities));
    }

    private static Address readMetrics(Fields fields) {
        return fields.value(
                "listen",
                Kinds.ADDRESS,
                "127.0.0.1:2381",
                "HTTP for the console, `/health`, `/ready`, `/version`, `/metrics` and `/status`. Beyond loopback it requires `client.tls` and uses HTTPS.");
    }

    private static NodeConfig.Links readLinks(Fields fields) {
        return new NodeConfig.Links(
                fields.value(
                        "shaping-allowed",
                        Kinds.YES_OR_NO,
                        "false",
                        "Lets `POST /links` on the metrics port delay or cut the link to another node, to simulate regions and failures. Never in production."),
                fields.namedValues(
                        "delays",
                        Kinds.PERIOD_OR_NONE,
                        "Added delay for all traffic to a node, as set by `meridian up --round-trips`."));
    }

    private static NodeConfig.Log readLog(Fields fields) {
        return new NodeConfig.Log(
                fields.value(
                        "level", Kind.oneOf(LogLevel.class), "info", "Log level of `node.log` in the data folder."),
                fields.value("file-max", Kinds.BYTES, "16MiB", "Size at which `node.log` is rotated."),
                fields.value("files-kept", Kinds.COUNT, "4", "Number of rotated log files to keep."));
    }
}
