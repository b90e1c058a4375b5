package meridian.cli.local;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.base.Randomness;
import meridian.cli.ConfigProblems;
import meridian.cli.certificate.Certificates;
import meridian.command.Failure;
import meridian.component.Component;
import meridian.node.DataFolder;
import meridian.node.FolderLock;
import meridian.node.NodeConfig;
import meridian.server.config.InvalidConfigException;

/** A local cluster: each {@code <id>.yaml} in its folder is a node's configuration file. */
public record LocalCluster(Path folder, Disk disk, boolean filesAreOurs, List<LocalNode> nodes) {
    private static final String SUFFIX = ".yaml";

    public static LocalCluster in(Path folder, List<Component<?>> components, Disk disk) {
        List<LocalNode> nodes = disk.list(folder).stream()
                .filter(file -> file.toString().endsWith(SUFFIX))
                .map(file -> load(file, components, disk))
                .sorted(Comparator.comparing(node -> node.config().node().id()))
                .toList();
        return new LocalCluster(folder, disk, true, nodes);
    }

    /**
     * Client URLs of the running nodes whose data is next to their files, as {@code up} lays it out. Parsing the
     * configuration files instead would take longer than most commands run.
     */
    public static List<String> clientUrls(Path folder, Disk disk) {
        return dataFolders(folder, disk).stream()
                .flatMap(data -> FolderLock.holder(data).stream())
                .flatMap(holder -> holder.clientUrl().stream())
                .toList();
    }

    /** Where the nodes of a folder have their data, if {@code up} wrote their files. */
    public static List<Path> dataFolders(Path folder, Disk disk) {
        return disk.list(folder).stream()
                .map(Path::toString)
                .filter(file -> file.endsWith(SUFFIX))
                .map(file -> Path.of(file.substring(0, file.length() - SUFFIX.length())))
                .toList();
    }

    /** A single node with a configuration file at any path. */
    static LocalCluster of(Path file, List<Component<?>> components, Disk disk) {
        Path absolute = file.toAbsolutePath();
        return new LocalCluster(absolute.resolveSibling(""), disk, false, List.of(load(absolute, components, disk)));
    }

    private static LocalNode load(Path file, List<Component<?>> components, Disk disk) {
        String yaml = new String(disk.read(file), StandardCharsets.UTF_8);
        try {
            return new LocalNode(
                    file, NodeConfig.read(yaml, file.toAbsolutePath().resolveSibling(""), components));
        } catch (InvalidConfigException e) {
            throw new Failure(ConfigProblems.describe(file, e));
        }
    }

    public boolean isEmpty() {
        return nodes.isEmpty();
    }

    List<String> regions() {
        return nodes.stream()
                .map(node -> node.config().node().region())
                .distinct()
                .toList();
    }

    public List<LocalNode> running() {
        return nodes.stream().filter(LocalNode::isRunning).toList();
    }

    List<LocalNode> stopped() {
        return nodes.stream().filter(node -> !node.isRunning()).toList();
    }

    public LocalNode node(String id) {
        return nodes.stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new Failure("There is no node '" + id + "' in " + folder + ", only "
                        + nodes.stream().map(LocalNode::id).toList() + "."));
    }

    /** Whether {@code up} has laid it out, and it is running. */
    boolean isResizable() {
        return filesAreOurs && !running().isEmpty();
    }

    /** Writes the file of one more node. The others' files stay: they list only the initial members. */
    LocalNode add(NodeFile.Place place, Optional<Certificates> certificates) {
        LocalNode first = nodes.getFirst();
        List<Component<?>> components = first.config().componentTypes();
        List<NodeFile.Place> places = Stream.concat(nodes.stream().map(NodeFile.Place::of), Stream.of(place))
                .toList();
        String settings = Bytes.wrap(disk.read(first.file())).toUtf8();
        Path file = folder.resolve(place.id() + SUFFIX);
        disk.replace(
                file,
                Bytes.utf8(NodeFile.write(settings, place, places, folder, certificates, components)
                                .yaml())
                        .array());
        return load(file, components, disk);
    }

    /** Deletes a node's data and keeps its configuration. */
    void wipe(LocalNode node) {
        DataFolder.delete(node.config(), disk);
    }

    /** Deletes all data and the generated configuration files. */
    public void clear() {
        nodes.forEach(this::wipe);
        deleteFiles();
    }

    /** Deletes the generated configuration files and keeps the data. */
    public void deleteFiles() {
        if (filesAreOurs) {
            for (LocalNode node : nodes) {
                disk.delete(node.output());
                disk.delete(node.file());
            }
            disk.delete(NodeFile.secret(folder).resolveSibling(""));
        }
    }

    /** Fetches a page from each node's admin port: see {@link meridian.command.LocalNodes}. */
    public Map<String, Optional<JsonNode>> request(String page, Duration timeout) {
        if (isEmpty()) {
            throw new Failure("There is no cluster in " + folder + ". Start one: ./meridian up");
        }
        Map<String, Optional<JsonNode>> responses = new LinkedHashMap<>();
        nodes.forEach(
                node -> responses.put(node.id(), node.isRunning() ? node.request(page, timeout) : Optional.empty()));
        return responses;
    }

    /** As below, without TLS. */
    public static LocalCluster create(
            Path folder, String settings, List<NodeFile.Place> places, List<Component<?>> components, Disk disk) {
        return create(folder, settings, places, Optional.empty(), components, disk);
    }

    /**
     * Writes the nodes' configuration files.
     *
     * @param settings common to all nodes
     * @param certificates the nodes' certificates; empty for plaintext
     */
    public static LocalCluster create(
            Path folder,
            String settings,
            List<NodeFile.Place> places,
            Optional<Certificates> certificates,
            List<Component<?>> components,
            Disk disk) {
        createSecret(folder, disk);
        Map<Path, byte[]> files = new LinkedHashMap<>();
        for (NodeFile.Place place : places) {
            NodeFile file = NodeFile.write(settings, place, places, folder, certificates, components);
            files.put(folder.resolve(file.id() + SUFFIX), file.yaml().getBytes(StandardCharsets.UTF_8));
        }
        // All or none: a subset would look like a cluster and wait forever for the other nodes.
        disk.replace(files);
        return new LocalCluster(
                folder,
                disk,
                true,
                files.keySet().stream()
                        .map(file -> load(file, components, disk))
                        .toList());
    }

    /**
     * Creates the peer secret, which keeps other local users from impersonating a node, and from which they derive keys. An existing one is kept. Its folder is made owner-only first.
     */
    public static void createSecret(Path folder, Disk disk) {
        Path file = NodeFile.secret(folder);
        if (disk.exists(file)) {
            return;
        }
        Path hidden = file.resolveSibling("");
        disk.createPrivateFolder(hidden);
        Randomness randomness = Machine.randomness();
        String secret = HexFormat.of().toHexDigits(randomness.nextLong())
                + HexFormat.of().toHexDigits(randomness.nextLong())
                + "\n";
        disk.replace(file, secret.getBytes(StandardCharsets.US_ASCII));
        disk.hide(file);
    }
}
