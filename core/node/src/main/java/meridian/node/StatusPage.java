package meridian.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.base.Version;
import meridian.cluster.ClusterMember;
import meridian.command.Remote;
import meridian.component.BackupSource;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.FaultTolerance;
import meridian.component.NodeReport;
import meridian.component.PortSpec;
import meridian.component.RunningComponent;
import meridian.net.LinkStatus;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.PortConfig;
import meridian.server.sandbox.Sandboxes;
import meridian.store.Store;
import meridian.store.log.FeatureLevel;

/** The node's status page, which {@code meridian status} shows. */
record StatusPage(
        NodeConfig config,
        Supplier<Duration> uptime,
        Supplier<Store.StoreStatus> store,
        Supplier<List<LinkStatus>> links,
        Supplier<List<ClusterMember>> liveness,
        Supplier<Optional<CertificateLife>> certificate,
        Supplier<Map<String, ComponentStatus>> currentStatuses,
        Supplier<Collection<RunningComponent>> running,
        FaultTolerance.Survey survey,
        Sandboxes sandboxes,
        LargestFolders largest,
        Disk disk)
        implements NodeReport {
    private static final double NANOS_PER_MILLI = 1e6;

    AdminResponse show() {
        return AdminResponse.json(AdminResponse.OK, status());
    }

    @Override
    public Map<String, ComponentStatus> statuses() {
        return currentStatuses.get();
    }

    @Override
    public List<BackupSource> backupSources() {
        return running.get().stream()
                .flatMap(each -> each.backupSource().stream())
                .sorted(Comparator.comparing(source -> !source.isCopiedFirst()))
                .toList();
    }

    @Override
    public List<Address> clientAddresses() {
        List<Address> addresses = new ArrayList<>(List.of(config.client().listen()));
        List<JsonNode> status = List.of(status());
        for (Component<?> component : components()) {
            for (PortSpec port : component.ports()) {
                for (Address first : Remote.reported(status, component.name(), port.key())) {
                    for (int i = 0; i < port.forClients(); i++) {
                        addresses.add(new Address(first.host(), first.port() + i));
                    }
                }
            }
        }
        running.get().forEach(each -> addresses.addAll(each.furtherClientAddresses()));
        return addresses;
    }

    @Override
    public PortConfig adminPort() {
        return config.metrics().plainOnLoopback();
    }

    @Override
    public boolean isOpen() {
        return config.client().isOpen();
    }

    @Override
    public List<Component<?>> components() {
        return config.componentTypes();
    }

    @Override
    public List<Setting> settings() {
        return ConfigGuide.settings(config);
    }

    @Override
    public List<Certificate> certificates() {
        return CertificateLife.shown(config, disk);
    }

    @Override
    public ObjectNode status() {
        Store.StoreStatus now = store.get();
        Replicator.Status group = now.group();
        ObjectNode page = Json.object();
        page.put("id", config.node().id().name())
                .put("region", config.node().region())
                .put("zone", config.node().zone())
                .put("cluster", config.cluster().name())
                .put("role", group.role().name().toLowerCase(Locale.ROOT))
                .put("leader", group.leader().map(NodeId::name).orElse(""))
                .put("term", group.term())
                .put("applied", group.applied().index())
                .put("committed", group.committed())
                .put("revision", now.revision())
                .put("compacted", now.compactedRevision())
                .put("databaseBytes", now.sizeOnDisk())
                .put("databaseBytesInUse", now.sizeInUse())
                .put("quotaBytes", now.quota())
                .put("uptimeMillis", uptime.get().toMillis())
                .put("pid", ProcessHandle.current().pid())
                .<ObjectNode>set("largestFolders", Json.tree(largest.get()))
                .put("version", Version.MERIDIAN)
                .put("featureLevel", now.featureLevel())
                .put("featureLevelKnown", FeatureLevel.NEWEST)
                .put(
                        "client",
                        group.members().stream()
                                .filter(each -> each.node().equals(group.self()))
                                .map(Member::client)
                                .findFirst()
                                .orElse(""))
                .put("data", config.node().data().toString());
        ArrayNode alarms = page.putArray("alarms");
        now.alarms().forEach(alarm -> alarms.add(alarm.kind() + " on " + alarm.node()));
        ArrayNode corrupt = page.putArray("corruptNodes");
        now.alarms().stream()
                .filter(alarm -> alarm.kind() == Store.Alarm.Kind.CORRUPT)
                .forEach(alarm -> corrupt.add(alarm.node().toString()));
        config.openPorts().forEach(page.putArray("openPorts")::add);
        config.tlsPorts().forEach(page.putArray("tlsPorts")::add);
        ArrayNode gaps = page.putArray("sandboxGaps");
        sandboxes.gaps().forEach(gaps::add);
        if (config.peer().port().tls().isEmpty() && config.peer().secretFile().isEmpty()) {
            gaps.add("acting as a node on the peer port: set peer.secret-file or peer.tls");
        }
        certificate
                .get()
                .ifPresent(known -> page.putObject("certificate")
                        .put("file", known.file().toString())
                        .put("daysLeft", known.left().toDays()));
        ArrayNode members = page.putArray("members");
        group.members().forEach(member -> members.add(describe(member)));
        ArrayNode peers = page.putArray("links");
        links.get().forEach(link -> peers.add(describe(link)));
        page.set("sees", sees());
        ObjectNode described = page.putObject("components");
        statuses().forEach((name, status) -> described.set(name, status.toJson()));
        return page;
    }

    /** The failure detector's verdict on each other member. */
    private ObjectNode sees() {
        Set<NodeId> oneWay = links.get().stream()
                .filter(LinkStatus::receivesOnly)
                .map(LinkStatus::peer)
                .collect(Collectors.toSet());
        ObjectNode json = Json.object();
        liveness.get().stream()
                .filter(member -> !member.node().equals(config.node().id()))
                .forEach(member -> json.putObject(member.node().name())
                        .put("liveness", member.liveness().name().toLowerCase(Locale.ROOT))
                        .put("oneWay", oneWay.contains(member.node())));
        return json;
    }

    private static ObjectNode describe(Member member) {
        return Json.object()
                .put("id", member.node().name())
                .put("peer", member.peer().toString())
                .put("client", member.client())
                .put("metrics", member.metrics())
                .put("learner", member.learner());
    }

    private static ObjectNode describe(LinkStatus link) {
        ObjectNode json = Json.object()
                .put("peer", link.peer().name())
                .put("connected", link.connected())
                .put("cut", link.shape().cut())
                .put("reconnects", link.reconnects());
        link.roundTrip().ifPresent(time -> json.put("roundTripMillis", time.toNanos() / NANOS_PER_MILLI));
        return json;
    }
}
