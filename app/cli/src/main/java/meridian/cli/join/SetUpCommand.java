package meridian.cli.join;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.api.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.cli.ConfigFile;
import meridian.cli.local.Installation;
import meridian.cli.local.MemberChanges;
import meridian.cli.local.NodeFile;
import meridian.command.BaseCommand;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Remote;
import meridian.component.Component;
import meridian.component.NodeReport;
import meridian.component.Production;
import meridian.node.DataFolder;
import meridian.node.FolderLock;
import meridian.node.NodeConfig;
import meridian.node.pki.Authority;
import meridian.node.pki.KeyFolder;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The base class of {@code init} and {@code join}, which replace the node that the package has started with one for production. */
abstract class SetUpCommand extends BaseCommand implements Callable<Integer> {
    static final Path CONFIG_DEFAULT = Path.of("/etc/meridian/meridian.yaml");

    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final String HEADER = """
            # This machine's node. The section production gives the other sections their defaults.
            # `meridian config docs` explains all settings, `meridian config check FILE` finds mistakes.
            """;

    @Option(
            names = "--region",
            paramLabel = "NAME",
            description = "The machine's region, such as eu (default: local, or in a join that of the token's node).")
    private @Nullable String region;

    @Option(
            names = "--zone",
            paramLabel = "NAME",
            description = "Its failure domain within the region (default: its id).")
    private @Nullable String zone;

    @Option(names = "--id", paramLabel = "NAME", description = "The node's name (default: the machine's).")
    private @Nullable String id;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            split = ",",
            description = "Where other machines reach this one. Nodes use the first (default: its address).")
    private List<String> hosts = List.of();

    @Option(
            names = "--replace",
            description =
                    "Delete the data of the node that the package has started, even if it was used; or of a clone, or a fenced node.")
    private boolean replaces;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "The file to write, with the keys beside it. Only with the default is the service started (default: ${DEFAULT-VALUE}).")
    Path file = CONFIG_DEFAULT;

    final List<Component<?>> components = Installation.of(context).components();
    final Installation.Context cli = (Installation.Context) context;

    /** Is empty unless systemd runs the node with this file. */
    Optional<PackagedService> service = Optional.empty();

    abstract void setUp() throws IOException;

    @Override
    public final Integer call() throws IOException {
        file = file.toAbsolutePath().normalize();
        service = file.equals(CONFIG_DEFAULT) ? PackagedService.find(disk) : Optional.empty();
        setUp();
        return ExitCode.OK;
    }

    final boolean hasNodeOptions() {
        return region != null || zone != null || id != null || !hosts.isEmpty() || replaces;
    }

    /** Returns the node that the file describes now, which must be one that serves only this machine. */
    final Optional<NodeConfig> previous() {
        if (!disk.exists(file)) {
            return Optional.empty();
        }
        NodeConfig existing = ConfigFile.read(file, components, disk).config();
        if (replaces && DataFolder.isBarred(existing.node().data(), disk)) {
            return Optional.empty();
        }
        if (!existing.cluster().members().isEmpty()
                || existing.peer().port().tls().isPresent()) {
            throw new Failure(file + " already configures " + existing.node().id()
                    + " for a cluster. To replace that node, delete the file and its data.");
        }
        return Optional.of(existing);
    }

    /** Returns the settings that the operator has written already. They are kept. */
    final Tree ownSettings() {
        if (service.isPresent() && !file.resolveSibling("").toFile().canWrite()) {
            throw new Failure("Run this as root.");
        }
        ObjectNode own =
                previous().map(node -> YamlText.parse(node.text()).object()).orElseGet(Json::object);
        if (own.path("peer") instanceof ObjectNode peer) {
            peer.remove("secret-file");
        }
        return Tree.of(own);
    }

    /**
     * Adds what describes this machine.
     *
     * @param other a node of the cluster, unless this is the first
     */
    final NodeConfig configure(ObjectNode settings, Optional<Address> other) {
        ObjectNode all = Json.object();
        ObjectNode node = all.putObject("node").put("id", "");
        if (service.isPresent()) {
            node.put("data", PackagedService.DATA.toString());
        }
        node.setAll(settings.withObjectProperty("node"));
        node.put("id", id != null ? id : ThisMachine.name().replaceFirst("\\..*", ""));
        if (region != null) {
            node.put("region", region);
        }
        if (zone != null) {
            node.put("zone", zone);
        }
        String host = hosts.isEmpty() ? ThisMachine.address(other) : hosts.getFirst();
        ObjectNode production = all.putObject("production").put("host", host);
        production.setAll(settings.withObjectProperty("production"));
        List<String> names = Stream.concat(hosts.stream(), ThisMachine.names().stream())
                .filter(name ->
                        !name.equals(host) && !name.equals(node.path("id").asText()))
                .distinct()
                .toList();
        if (!names.isEmpty()) {
            production.set("names", Json.tree(names));
        }
        settings.forEachEntry((name, section) -> {
            if (!all.has(name) && !(section.isObject() && section.isEmpty())) {
                all.set(name, section);
            }
        });
        try {
            return ConfigFile.parse(file, HEADER + NodeFile.YAML.writeValueAsString(all), components)
                    .config();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a tree of texts can be written", e);
        }
    }

    /** Stops the package's node and deletes its data, unless someone has stored something there. */
    final void removePreviousNode(NodeConfig next) {
        Optional<NodeConfig> previous = previous();
        NodeConfig old = previous.orElse(next);
        boolean isChecked = !replaces
                && previous.isPresent()
                && service.isPresent()
                && service.get().isActive();
        if (isChecked) {
            requireEmpty(old);
        } else if (!replaces) {
            requireUnused(old);
        }
        service.ifPresent(PackagedService::stop);
        if (FolderLock.holder(old.node().data()).isPresent()) {
            throw new Failure("A node runs in " + old.node().data() + ": stop it first.");
        }
        if (isChecked || replaces) {
            DataFolder.delete(old, disk);
        }
        DataFolder.requireUnused(next.node().data(), disk);
    }

    private void requireUnused(NodeConfig node) {
        try {
            DataFolder.requireUnused(node.node().data(), disk);
        } catch (Refusal e) {
            throw new Failure(node.node().data() + " has the data of a node. To delete that, add --replace.", e);
        }
    }

    private void requireEmpty(NodeConfig previous) {
        Remote node = cli.remote(previous.client().listen().connectable(), Optional.empty());
        Optional<String> content = poll(
                "The node that the package has started does not respond, so it is unknown whether it has data. To delete that, add --replace.",
                () -> node.with(cluster -> NodeContent.find(cluster, components)));
        if (content.isPresent()) {
            throw new Failure("The node on this machine has " + content.get()
                    + ". Take a backup if you need its data, and then delete it by adding --replace.");
        }
    }

    /**
     * Writes the folder of keys, and last the configuration. Until then the command can be repeated.
     *
     * @param files for that folder, besides the two private keys
     */
    final void install(NodeConfig config, Map<String, String> files, KeyPair nodeKeys, KeyPair rootKeys) {
        Path keys = config.production().orElseThrow().keys();
        // An earlier folder may have the only copy of a master key, and a node could have put links into it.
        if (disk.exists(keys)) {
            disk.rename(
                    keys,
                    keys.resolveSibling(
                            keys.getFileName() + "." + Machine.clock().unixMillis()));
        }
        disk.createPrivateFolder(keys);
        Map<Path, byte[]> contents = new HashMap<>();
        files.forEach((name, text) -> contents.put(
                keys.resolve(Path.of(name).getFileName()), Bytes.utf8(text).array()));
        contents.put(keys.resolve(Production.NODE_KEY), Authority.pem(nodeKeys.getPrivate()));
        contents.put(keys.resolve(KeyFolder.ROOT_KEY), Authority.pem(rootKeys.getPrivate()));
        disk.replace(contents);
        contents.keySet().forEach(disk::hide);
        cli.contexts()
                .switchTo(
                        config.cluster().name(),
                        config.client().listen().connectable().toString(),
                        rootOf(config));
        disk.replacePrivately(
                file, Bytes.utf8(config.text()).array(), draft -> service.ifPresent(each -> each.grant(draft, keys)));
    }

    private static Remote.ClientTls rootOf(NodeConfig config) {
        Path keys = config.production().orElseThrow().keys();
        return new Remote.ClientTls(
                keys.resolve(Production.NODES_AUTHORITY),
                keys.resolve(KeyFolder.ROOT_CERTIFICATE),
                keys.resolve(KeyFolder.ROOT_KEY));
    }

    /** Returns the number of members, once this node is one of them and serves. */
    final int startAndWait(NodeConfig config) {
        NodeId self = config.node().id();
        screen.remark("Starting " + self + " at " + config.peerAddress().host() + ".");
        service.orElseThrow().start();
        Remote node = cli.remote(config.client().listen().connectable(), Optional.of(rootOf(config)));
        return poll(
                self + " does not serve yet: see `journalctl -u meridian`. All nodes must reach each other's port "
                        + config.peerAddress().port() + ", and this one at "
                        + config.peerAddress().host()
                        + ". To start again, delete " + file
                        + " and repeat this with --replace; `meridian member list` shows an unfinished join.",
                () -> node.with(cluster -> {
                    NodeReport.OF_CLUSTER.send(cluster);
                    List<String> started = new MemberChanges(cluster, screen)
                            .list().stream()
                                    .map(Member::getName)
                                    .filter(name -> !name.isEmpty())
                                    .toList();
                    if (!started.contains(self.name())) {
                        throw new Failure("It is not a member yet.");
                    }
                    return started.size();
                }));
    }

    private static <T> T poll(String onTimeout, Supplier<T> request) {
        long began = Machine.ticker().nanos();
        while (true) {
            try {
                return request.get();
            } catch (Failure e) {
                if (Machine.ticker().since(began).compareTo(START_TIMEOUT) > 0) {
                    throw new Failure(onTimeout + " The last error: " + e.getMessage(), e);
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
    }
}
