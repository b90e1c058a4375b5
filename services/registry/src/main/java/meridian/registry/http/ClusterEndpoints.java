package meridian.registry.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Version;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.registry.catalog.CatalogNode;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Stored;
import meridian.registry.lookup.Coordinates;
import meridian.registry.lookup.Registry;
import meridian.server.AdminResponse;
import meridian.server.Json;

/** The endpoints about the cluster itself: members, status and coordinates. */
record ClusterEndpoints(Registry registry, int httpPort) {
    /** Clients parse it. Nomad uses no older version. */
    private static final String VERSION = "1.8.0";

    private static final int SERF_ALIVE = 1;
    private static final int SERF_FAILED = 4;

    void addTo(Routes routes) {
        routes.get("status/leader", _ -> Responses.json(leaderAddress()));
        routes.get(
                "status/peers",
                _ -> Responses.array(group().members().stream()
                        .filter(member -> !member.learner())
                        .map(member -> member.peer().toString())));
        routes.get(
                "catalog/datacenters",
                call -> Responses.array(Stream.concat(
                                registry.topology().regionsNear(call.datacenter()).stream(),
                                call.catalog().datacenters().stream())
                        .distinct()));
        routes.get("agent/self", this::self);
        routes.get("operator/raft/configuration", _ -> raftConfiguration());
        routes.get(
                "agent/members",
                call -> Responses.array(
                        call.flag("wan")
                                ? sites().map(site -> member(site).put("Name", site.node() + "." + site.region()))
                                : sitesIn(call.datacenter()).map(this::member)));
        Function<Call, Bytes> nodes = call -> Keyspace.NODE.key(call.datacenter());
        routes.lookup(
                "coordinate/nodes",
                nodes,
                (call, _) -> Responses.array(sitesIn(call.datacenter()).map(coordinates())));
        routes.lookup(
                "coordinate/node/",
                nodes,
                (call, _) -> Responses.json(List.of(sitesIn(call.datacenter())
                        .filter(site -> site.node().name().equals(call.name()))
                        .findFirst()
                        .map(coordinates())
                        .orElseThrow(() -> RegistryException.notFound("")))));
        routes.get("coordinate/datacenters", _ -> {
            Function<Site, ObjectNode> coordinates = coordinates();
            return Responses.array(sites().map(Site::region)
                    .distinct()
                    .sorted()
                    .map(region -> Map.of(
                            "Datacenter",
                            region,
                            "AreaID",
                            "wan",
                            "Coordinates",
                            sitesIn(region).map(coordinates).toList())));
        });
    }

    private Replicator.Status group() {
        return registry.node().store().group();
    }

    private Optional<Address> peerAddress(NodeId node) {
        return group().members().stream()
                .filter(member -> member.node().equals(node))
                .map(Member::peer)
                .findFirst();
    }

    private Stream<Site> sites() {
        return registry.topology().members().stream().map(ClusterMember::site);
    }

    private Stream<Site> sitesIn(String region) {
        return sites().filter(site -> site.region().equals(region));
    }

    private AdminResponse self(Call call) {
        Site self = registry.node().cluster().self();
        Optional<CatalogNode> row = call.catalog().node(NodeRef.of(self)).map(Stored::row);
        ObjectNode config = Json.object()
                .put("Datacenter", self.region())
                .put("NodeName", self.node().name())
                .put("NodeID", row.map(CatalogNode::id).orElse(""))
                .put("Revision", "meridian-" + Version.MERIDIAN)
                .put("Server", true)
                .put("Version", VERSION);
        return Responses.json(Map.of(
                "Config",
                config,
                "DebugConfig",
                debugConfig(config),
                "Coord",
                coordinates().apply(self).path("Coord"),
                "Member",
                member(self),
                "Stats",
                stats(),
                "Meta",
                row.map(CatalogNode::meta).orElse(Map.of())));
    }

    /** It has the settings by which Nomad and other clients detect features. The port -1 is disabled. */
    private ObjectNode debugConfig(ObjectNode config) {
        return config.deepCopy()
                .put("ServerMode", true)
                .put("HTTPPort", httpPort)
                .put("ConnectEnabled", false)
                .put("GRPCPort", -1);
    }

    private Map<String, Map<String, String>> stats() {
        Replicator.Status raft = group();
        return Map.of(
                "build", Map.of("version", VERSION, "prerelease", "", "revision", "meridian-" + Version.MERIDIAN),
                "consul",
                        Map.of(
                                "server",
                                "true",
                                "leader",
                                Boolean.toString(raft.role() == Role.LEADER),
                                "leader_addr",
                                leaderAddress(),
                                "known_datacenters",
                                Long.toString(
                                        sites().map(Site::region).distinct().count())),
                "raft",
                        Map.of(
                                "state",
                                raft.role() == Role.LEADER ? "Leader" : "Follower",
                                "term",
                                Long.toString(raft.term()),
                                "commit_index",
                                Long.toString(raft.committed()),
                                "num_peers",
                                Integer.toString(raft.members().size() - 1)));
    }

    private AdminResponse raftConfiguration() {
        Replicator.Status raft = group();
        return Responses.json(Map.of(
                "Index",
                raft.committed(),
                "Servers",
                raft.members().stream()
                        .map(member -> Json.object()
                                .put("ID", member.node().name())
                                .put("Node", member.node().name())
                                .put("Address", member.peer().toString())
                                .put("Leader", raft.leader().equals(Optional.of(member.node())))
                                .put("Voter", !member.learner())
                                .put("ProtocolVersion", "3"))
                        .toList()));
    }

    private String leaderAddress() {
        return group().leader()
                .flatMap(this::peerAddress)
                .map(Address::toString)
                .orElse("");
    }

    private ObjectNode member(Site site) {
        ObjectNode json = Json.object()
                .put("Name", site.node().name())
                .put("Status", registry.node().cluster().isDead(site.node()) ? SERF_FAILED : SERF_ALIVE);
        peerAddress(site.node())
                .ifPresent(address -> json.put("Addr", address.host()).put("Port", address.port()));
        json.putObject("Tags")
                .put("role", "consul")
                .put("dc", site.region())
                .put("build", VERSION + ":")
                .put("vsn", "2")
                .put("segment", "");
        // Typed clients require the versions of the gossip protocol.
        return json.put("ProtocolMin", 1)
                .put("ProtocolMax", 5)
                .put("ProtocolCur", 2)
                .put("DelegateMin", 2)
                .put("DelegateMax", 5)
                .put("DelegateCur", 4);
    }

    private Function<Site, ObjectNode> coordinates() {
        Map<NodeId, List<Double>> points = Coordinates.embed(
                sites().map(Site::node).toList(), registry.node().cluster()::roundTrip);
        return site -> {
            ObjectNode json = Json.object().put("Node", site.node().name()).put("Segment", "");
            points.getOrDefault(site.node(), List.of())
                    .forEach(json.putObject("Coord")
                            .put("Error", 0)
                            .put("Adjustment", 0)
                            .put("Height", 0)
                            .putArray("Vec")::add);
            return json;
        };
    }
}
