package meridian.cli.local;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.cli.certificate.Certificates;
import meridian.command.Failure;
import meridian.component.Component;
import meridian.component.PortSpec;

/** The configuration file that {@code up} writes for a node: the operator's settings plus per-node values. */
public record NodeFile(String id, String yaml) {
    /** Reads and writes the configuration files that commands create. */
    public static final YAMLMapper YAML = YAMLMapper.builder()
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
            .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
            .build();

    private static final int PORTS_OF_NODE = 3;
    private static final int BLOCK_DISTANCE = ClusterPlan.PORT_SPAN - ClusterPlan.PORT_STEP;
    private static final String HEADER = "# Written by `meridian up`; give it settings of your own with --config.\n";

    /**
     * @param settings YAML common to all nodes, or empty
     * @param places all nodes of the cluster, including this one
     * @param certificates the nodes' certificates; empty for plaintext
     */
    static NodeFile write(
            String settings,
            Place place,
            List<Place> places,
            Path folder,
            Optional<Certificates> certificates,
            List<Component<?>> components) {
        try {
            JsonNode root = YAML.readTree(settings);
            ObjectNode file = root instanceof ObjectNode object ? object : YAML.createObjectNode();
            section(file, "node")
                    .put("id", place.id())
                    .put("region", place.region())
                    .put("data", folder.resolve(place.id()).toString());
            section(file, "peer").put("listen", place.peer());
            section(file, "client").put("listen", place.client());
            section(file, "metrics").put("listen", place.metrics());
            assignPorts(file, place, components);
            place.delays()
                    .forEach((to, delay) -> section(section(file, "links").put("shaping-allowed", true), "delays")
                            .put(to, delay.toMillis() + "ms"));
            certificates.ifPresent(given -> secure(file, place.id(), given, components));
            section(file, "peer").put("secret-file", secret(folder).toString());
            String scheme = file.path("client").has("tls") ? "https://" : "http://";
            ArrayNode members = section(file, "cluster").putArray("members");
            places.forEach(each -> members.addObject()
                    .put("id", each.id())
                    .put("peer", each.peer())
                    .put("client", scheme + each.client())
                    .put("metrics", "http://" + each.metrics()));
            return new NodeFile(place.id(), HEADER + YAML.writeValueAsString(file));
        } catch (JsonProcessingException e) {
            throw new Failure("The configuration is not YAML: " + e.getOriginalMessage(), e);
        }
    }

    /** Adds the components that are newer than a generated file. With their defaults all nodes would share their ports. */
    static void addNewComponents(LocalNode node, Certificates certificates, Disk disk) {
        String yaml = Bytes.wrap(disk.read(node.file())).toUtf8();
        try {
            JsonNode file = YAML.readTree(yaml);
            List<Component<?>> components = node.config().componentTypes();
            List<String> missing = components.stream()
                    .filter(each -> !each.ports().isEmpty() && !file.has(each.name()))
                    .map(Component::name)
                    .toList();
            if (yaml.startsWith(HEADER) && !missing.isEmpty()) {
                ObjectNode added = YAML.createObjectNode();
                assignPorts(added, Place.of(node), components);
                if (node.isSecure() && certificates.exist()) {
                    secure(added, node.id(), certificates, components);
                }
                disk.replace(
                        node.file(),
                        Bytes.utf8(yaml.stripTrailing() + "\n" + YAML.writeValueAsString(added.retain(missing)))
                                .array());
            }
        } catch (JsonProcessingException e) {
            throw new Failure(node.file() + " is not YAML: " + e.getOriginalMessage(), e);
        }
    }

    /** The path of the shared peer secret of the cluster in this folder. */
    public static Path secret(Path folder) {
        return folder.resolve("peers").resolve("secret");
    }

    /**
     * With the usual base port a component gets its usual port, plus the node's offset. Otherwise the ports fill the node's
     * block of ten, and then the blocks that are a hundred higher.
     */
    private static void assignPorts(ObjectNode file, Place place, List<Component<?>> components) {
        int offset = place.base - ClusterPlan.BASE_PORT_DEFAULT;
        boolean usual = offset >= 0 && offset < ClusterPlan.NODES_MAX * ClusterPlan.PORT_STEP;
        int next = PORTS_OF_NODE;
        for (Component<?> component : components) {
            for (PortSpec port : component.ports()) {
                if (next % BLOCK_DISTANCE + port.count() > ClusterPlan.PORT_STEP) {
                    next += BLOCK_DISTANCE - next % BLOCK_DISTANCE;
                }
                section(file, component.name())
                        .put(port.key(), Place.HOST + (usual ? port.usual() + offset : place.base + next));
                next += port.count();
            }
        }
    }

    private static void secure(ObjectNode file, String id, Certificates certificates, List<Component<?>> components) {
        tls(section(file, "peer"), id, certificates)
                .put("authorities", certificates.nodesAuthority().toString());
        String clients = certificates.clientsAuthority().toString();
        tls(section(file, "client"), id, certificates).put("authorities", clients);
        components.forEach(component -> component.ports().stream()
                .filter(port -> !port.isAuxiliary())
                .forEach(port -> {
                    ObjectNode tls = tls(section(file, component.name()), id, certificates);
                    if (port.clientCertificates()) {
                        tls.put("authorities", clients);
                    }
                }));
    }

    private static ObjectNode tls(ObjectNode section, String id, Certificates certificates) {
        return section.putObject("tls")
                .put("certificate", certificates.certificate(id).toString())
                .put("key", certificates.key(id).toString());
    }

    private static ObjectNode section(ObjectNode file, String name) {
        return file.get(name) instanceof ObjectNode object ? object : file.putObject(name);
    }

    /**
     * Region and ports of one local node.
     *
     * @param base the client port; the peer and admin ports follow it
     */
    public record Place(String id, String region, int base, Map<String, Duration> delays) {
        private static final String HOST = "127.0.0.1:";

        public Place(String id, String region, int base) {
            this(id, region, base, Map.of());
        }

        static Place of(LocalNode node) {
            return new Place(
                    node.id(),
                    node.config().node().region(),
                    node.client().port(),
                    node.config().links().delays());
        }

        String client() {
            return HOST + base;
        }

        String peer() {
            return HOST + (base + 1);
        }

        String metrics() {
            return HOST + (base + 2);
        }
    }
}
