package meridian.testcluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import meridian.base.Encryption;
import meridian.base.Machine;
import meridian.component.Component;
import meridian.server.encryption.Keyring;
import meridian.server.encryption.MasterKeys;
import meridian.testkit.FreePorts;

/** Writes the configuration files of a new {@link TestCluster} into a temporary folder, and starts it. */
public final class ClusterBuilder {

    private static final String LOOPBACK = "127.0.0.1:";

    /** Election timeouts keep their defaults: shorter ones cause elections on a busy machine. */
    private static final String DEFAULTS = """
            links: {shaping-allowed: true}
            net: {reconnect-pause-max: 100ms, ping-interval: 200ms, silence-max: 2s}
            raft: {leader-timeout: 3s}
            """;

    private final List<String> regions;
    private final List<Component<?>> components = new ArrayList<>();
    private final List<String> settings = new ArrayList<>();
    private boolean encrypted;

    ClusterBuilder(List<String> regions) {
        this.regions = regions;
    }

    /** Adds components, in the order in which they start. */
    public ClusterBuilder with(Component<?>... more) {
        return with(List.of(more));
    }

    public ClusterBuilder with(List<Component<?>> more) {
        components.addAll(more);
        return this;
    }

    /** Configuration for all nodes, in YAML. It overrides the defaults, the assigned ports and earlier settings. */
    public ClusterBuilder settings(String yaml) {
        settings.add(yaml);
        return this;
    }

    /** Turns on encryption at rest, with the files {@code master.key} and {@code keyring} in the cluster's home. */
    public ClusterBuilder encrypted() {
        encrypted = true;
        return this;
    }

    private static void encrypt(Path home, List<ObjectNode> files) throws IOException {
        Path key = Files.writeString(
                home.resolve("master.key"),
                HexFormat.of().formatHex(Machine.randomness().nextBytes(Encryption.KEY_BYTES)));
        Path keyring = Files.write(
                home.resolve("keyring"),
                Keyring.generate(new MasterKeys(Optional.of(key), Optional.empty()), Machine.disk())
                        .encode());
        files.forEach(file ->
                file.putObject("encryption").put("key-file", key.toString()).put("keyring", keyring.toString()));
    }

    /** Returns when all nodes are ready. */
    public TestCluster start() {
        try {
            Path home = Files.createTempDirectory("meridian-cluster");
            List<ObjectNode> files = files();
            if (encrypted) {
                encrypt(home, files);
            }
            for (int node = 0; node < files.size(); node++) {
                Machine.disk()
                        .replace(
                                home.resolve(TestCluster.DATA).resolve(id(node) + ".yaml"),
                                TestCluster.YAML.writeValueAsBytes(files.get(node)));
            }
            return TestCluster.open(home, components, () -> Machine.disk().delete(home));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<ObjectNode> files() throws IOException {
        // Consecutive, so that each node's port offset equals its number.
        int firstClientPort = FreePorts.take(regions.size());
        List<ObjectNode> files = new ArrayList<>();
        ArrayNode members = TestCluster.YAML.createArrayNode();
        for (int node = 0; node < regions.size(); node++) {
            ObjectNode file = (ObjectNode) TestCluster.YAML.readTree(DEFAULTS);
            file.putObject("node")
                    .put("id", id(node))
                    .put("region", regions.get(node))
                    .put("data", id(node));
            assignPorts(file, components, firstClientPort + node);
            for (String yaml : settings) {
                file = TestCluster.YAML.readerForUpdating(file).readValue(yaml);
            }
            addMember(members, file);
            files.add(file);
        }
        files.forEach(file -> file.withObjectProperty("cluster").set("members", members));
        return files;
    }

    static void assignPorts(ObjectNode file, List<Component<?>> components, int clientPort) {
        for (String section : List.of("peer", "metrics")) {
            file.withObjectProperty(section).put("listen", LOOPBACK + FreePorts.take(1));
        }
        for (Component<?> component : components) {
            if (component.name().equals("client")) {
                file.withObjectProperty("client").put("listen", LOOPBACK + clientPort);
            }
            component
                    .ports()
                    .forEach(port -> file.withObjectProperty(component.name())
                            .put(port.key(), LOOPBACK + FreePorts.take(port.count())));
        }
    }

    static void addMember(ArrayNode members, ObjectNode file) {
        String id = file.at("/node/id").asText();
        members.addObject()
                .put("id", id)
                .put("peer", file.at("/peer/listen").asText())
                .put("client", "http://" + file.at("/client/listen").asText(id + ".invalid"))
                .put("metrics", "http://" + file.at("/metrics/listen").asText());
    }

    static String id(int node) {
        return "n" + (node + 1);
    }
}
