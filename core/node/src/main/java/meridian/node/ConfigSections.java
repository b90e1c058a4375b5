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
import meridian.net.LinkLimits;
import meridian.raft.RaftConfig;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.store.StoreConfig;
import meridian.store.rocks.StorageConfig;

/**
 * All sections of a node's configuration file, in the order of the guide.
 *
 * @param text of the file, for those who ask what stands in it
 */
record ConfigSections(List<Component<?>> components, String text) {
    static final Kind<NodeId> NODE_ID =
            Kind.of("a node id: 1 to 63 letters, digits, dots, dashes and underscores, such as n1", "n1", NodeId::new);

    NodeConfig read(Fields file) {
        NodeConfig.Self self = file.group("node", ConfigSections::readSelf, "This node.");
        NodeConfig.Cluster cluster = file.group("cluster", ConfigSections::readCluster, "The cluster it belongs to.");
        PeerPort peer = file.group("peer", ConfigSections::readPeer, "The port for the other nodes.");
        Address metrics =
                file.group("metrics", ConfigSections::readMetrics, "The port for metrics, health and status.");
        List<ConfiguredComponent<?>> configured = new ArrayList<>();
        components.forEach(component -> configured.add(ConfiguredComponent.read(component, file)));
        NodeConfig.Store store = file.group("store", ConfigSections::readStore, "The key-value store and its limits.");
        AccessConfig access = file.group("access", AccessConfig::read, "Logins, once access control is on.");
        AuditConfig audit = file.group("audit", AuditConfig::read, "The audit log, `audit.jsonl` in the data folder.");
        NodeConfig.Raft raft = file.group("raft", ConfigSections::readRaft, "Consensus and the replicated log.");
        LinkLimits net = file.group("net", ConfigSections::readNet, "The links between the nodes.");
        NodeConfig.Links links = file.group("links", ConfigSections::readLinks, "Trying out bad networks.");
        NodeConfig.Log log = file.group("log", ConfigSections::readLog, "What the node writes down for its operator.");
        return new NodeConfig(
                self,
                cluster,
                new NodeConfig.Peer(peer.port(), peer.secretFile(), net),
                new PortConfig(metrics, NodeConfig.clientPort(configured).port().tls()),
                configured,
                store,
                access,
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
                        "appends-in-flight",
                        Kinds.COUNT,
                        "8",
                        "How many appends may be on the way to one follower at a time."));
    }

    private static LinkLimits readNet(Fields fields) {
        fields.retired("event-loops");
        return LinkLimits.read(fields);
    }

    private static NodeConfig.Self readSelf(Fields fields) {
        return new NodeConfig.Self(
                fields.value(
                        "id",
                        NODE_ID,
                        "n1",
                        "This node's name. It stays the same for as long as the node keeps its data."),
                fields.value(
                        "region",
                        Kinds.NAME,
                        "local",
                        "The named place this node stands in. KeyJson by `meridian status`."),
                fields.value("zone", Kinds.NAME, "local", "The part of the region that fails together with this node."),
                fields.folder()
                        .resolve(
                                fields.value(
                                        "data",
                                        Kinds.FILE,
                                        "data/n1",
                                        "The folder for everything this node keeps: identity, log, store, `node.log`. One node, one folder.")),
                fields.value(
                        "stop-timeout",
                        Kinds.PERIOD,
                        "10s",
                        "How long an orderly stop may take before the process ends anyway. Nothing acknowledged is lost by that."),
                fields.value(
                        "event-loops",
                        Kinds.COUNT_OR_NONE,
                        "0",
                        "Threads that carry all connections of clients and nodes. 0 takes one for each processor, and two at least."),
                fields.value(
                        "disk-reserve",
                        Kinds.BYTES,
                        "2GiB",
                        "Free space that is kept for the store and the logs; at most a tenth of the disk. At the reserve all components refuse writes; only the store goes on."));
    }

    private static NodeConfig.Cluster readCluster(Fields fields) {
        return new NodeConfig.Cluster(
                fields.value(
                        "name",
                        Kinds.NAME,
                        "meridian",
                        "Nodes talk only to nodes of a cluster of the same name, and a data folder is only used for its own."),
                fields.groups(
                        "members",
                        ConfiguredMember::read,
                        "The nodes a new cluster starts with, this one included; the same on all of them. Empty: this node alone."
                                + " Once the cluster has data, membership changes through `meridian member`, not here."),
                fields.value(
                        "dead-after",
                        Kinds.PERIOD,
                        "10s",
                        "A member is suspect when its connection is lost (see `net.silence-max`), and dead after this time. Requests to all nodes do not wait for a dead one."));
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
                "Where the other nodes reach this one. Beyond loopback it demands `peer.tls`, and with it a certificate of"
                        + " whoever connects; there is no way around it.");
        Optional<TlsFiles> tls = fields.optionalGroup(
                "tls", ConfigSections::readPeerTls, "TLS for this port; all nodes show certificates.");
        Optional<Path> secretFile = fields.value(
                "secret-file",
                Kinds.FILE.orNothing(),
                "",
                "A secret that all nodes of the cluster know, without which nobody passes for one of them. For clusters on"
                        + " loopback, where there is no `peer.tls`; `meridian up` makes one. Only the node's user should be able"
                        + " to read it.");
        return new PeerPort(new PortConfig(listen, tls), secretFile.map(fields.folder()::resolve));
    }

    private static TlsFiles readPeerTls(Fields fields) {
        Path authorities = fields.required(
                "authorities", Kinds.FILE, "PEM file with the authorities that sign the certificates of other nodes.");
        return TlsFiles.read(fields, Optional.of(authorities));
    }

    private static Address readMetrics(Fields fields) {
        return fields.value(
                "listen",
                Kinds.ADDRESS,
                "127.0.0.1:2381",
                "HTTP for the console, `/health`, `/version`, `/metrics` and `/status`. Beyond loopback it speaks HTTPS with"
                        + " `client.tls` and demands it.");
    }

    private static NodeConfig.Links readLinks(Fields fields) {
        return new NodeConfig.Links(
                fields.value(
                        "shaping-allowed",
                        Kinds.YES_OR_NO,
                        "false",
                        "Lets `POST /links` on the metrics port delay or cut the link to another node, to try out regions and"
                                + " failures. Never in production."),
                fields.namedValues(
                        "delays",
                        Kinds.PERIOD_OR_NONE,
                        "By how much all is delayed that goes to a node, as `meridian up --round-trips` sets it."));
    }

    private static NodeConfig.Log readLog(Fields fields) {
        return new NodeConfig.Log(
                fields.value(
                        "level", Kind.oneOf(LogLevel.class), "info", "How much goes to `node.log` in the data folder."),
                fields.value(
                        "file-max", Kinds.BYTES, "16MiB", "At this size `node.log` is set aside and a new one begun."),
                fields.value("files-kept", Kinds.COUNT, "4", "How many set-aside log files are kept."));
    }
}
