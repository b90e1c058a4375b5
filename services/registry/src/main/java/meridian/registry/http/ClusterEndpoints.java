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
record ClusterEndpoints(Registry registry) {
    /** The version of Consul that responses are compared with. Clients parse it. */
    private static final String VERSION = "1.7.3";

    private static final int SERF_ALIVE = 1;
    private static final int SERF_FAILED = 4;

    void addTo(Routes routes) {
        routes.get(
                "status/leader",
                _ -> Responses.json(group().leader()
                        .flatMap(this::peerAddress)
                        .map(Address::toString)
                        .orElse("")));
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
                Map.of(),
                "Coord",
                coordinates().apply(self).path("Coord"),
                "Member",
                member(self),
                "Stats",
                Map.of(),
                "Meta",
                row.map(CatalogNode::meta).orElse(Map.of())));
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
