package meridian.node;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.access.AccessConfig;
import meridian.access.AuditConfig;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.component.ClientPort;
import meridian.component.Component;
import meridian.component.Production;
import meridian.net.LinkLimits;
import meridian.node.pki.KeyFolder;
import meridian.raft.RaftConfig;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Checks;
import meridian.server.config.ConfigFile;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;
import meridian.server.encryption.EncryptionConfig;
import meridian.server.sandbox.SandboxConfig;
import meridian.store.StoreConfig;
import meridian.store.rocks.StorageConfig;

/**
 * A node's validated configuration.
 *
 * @param components in start order
 * @param text the file's content
 */
public record NodeConfig(
        Self node,
        Optional<Production> production,
        Cluster cluster,
        Peer peer,
        PortConfig metrics,
        List<ConfiguredComponent<?>> components,
        Store store,
        AccessConfig access,
        Optional<EncryptionConfig> encryption,
        AuditConfig audit,
        Raft raft,
        Links links,
        Log log,
        String text) {

    public NodeConfig {
        components = List.copyOf(components);
        List<NodeId> ids = cluster.members().stream().map(ConfiguredMember::id).toList();
        Optional<String> exposure =
                node.allowInsecure() || clientPort(components).allowInsecure()
                        ? Optional.empty()
                        : metrics.exposure("metrics.listen", "client.tls");
        new Checks()
                .unless(
                        ids.isEmpty()
                                || ids.contains(node.id())
                                || cluster.self().isPresent(),
                        "cluster.members: it lists " + ids + ", but not node.id '" + node.id()
                                + "': add this node or correct node.id")
                .unless(
                        cluster.self().stream().allMatch(self -> self.id().equals(node.id())),
                        "cluster.self.id: it must equal node.id")
                .unless(exposure.isEmpty(), exposure.orElse(""))
                .done();
    }

    /**
     * @param folder where relative paths in the file start
     * @param components in the order in which they start
     * @throws InvalidConfigException with all problems at once
     */
    public static NodeConfig read(String yaml, Path folder, List<Component<?>> components) {
        UnaryOperator<Tree> withDefaults = file -> {
            if (!file.get(ProductionDefaults.SECTION).isGroup()) {
                return file;
            }
            Optional<Production> production = ConfigFile.read(
                    yaml,
                    all -> all.only(List.of(ProductionDefaults.SECTION)),
                    folder,
                    Machine::variable,
                    fields -> ProductionDefaults.read(fields, components));
            return ProductionDefaults.addTo(file, production.orElseThrow(), components);
        };
        return ConfigFile.read(
                yaml, withDefaults, folder, Machine::variable, new ConfigSections(components, yaml)::read);
    }

    /** Returns the parsed file, with the defaults of its section {@code production}. */
    Tree tree() {
        Tree file = YamlText.parse(text);
        return production.isEmpty() ? file : ProductionDefaults.addTo(file, production.get(), componentTypes());
    }

    /** Returns the members of the section {@code cluster}, or else the others that a production node knew last. */
    public List<ConfiguredMember> knownMembers(Disk disk) {
        return cluster.members().isEmpty() && production.isPresent()
                ? new KeyFolder(production.get().keys(), disk).members()
                : cluster.members();
    }

    /** Returns where the other nodes reach this one, unless the section {@code cluster} says so. */
    public Address peerAddress() {
        return advertised(peer.port()).listen();
    }

    PortConfig advertised(PortConfig port) {
        return production.isEmpty()
                ? port
                : new PortConfig(
                        new Address(production.get().host(), port.listen().port()), port.tls());
    }

    /** Returns the files with the CAs of its ports. */
    public List<Path> authorityFiles() {
        return tlsFiles().flatMap(tls -> tls.authorities().stream()).distinct().toList();
    }

    /** Returns the files with the certificates and the CAs of its ports, and that of root in its folder of keys. */
    public List<Path> certificateFiles() {
        Set<Path> files = new LinkedHashSet<>();
        tlsFiles().forEach(tls -> {
            files.add(tls.certificate());
            tls.authorities().ifPresent(files::add);
        });
        production.ifPresent(each -> files.add(each.keys().resolve(KeyFolder.ROOT_CERTIFICATE)));
        return List.copyOf(files);
    }

    private Stream<TlsFiles> tlsFiles() {
        return Stream.concat(Stream.of(peer.port()), components.stream().flatMap(each -> each.port().stream()))
                .flatMap(port -> port.tls().stream());
    }

    /** Returns the client port, which cluster members and commands also know. */
    public PortConfig client() {
        return clientPort(components).port();
    }

    /** @throws meridian.server.Refusal if a key is wrong or missing */
    public Encryption unlock(Disk disk) {
        return encryption.map(keys -> keys.unlock(disk)).orElse(Encryption.NONE);
    }

    public List<Component<?>> componentTypes() {
        return components.stream()
                .<Component<?>>map(ConfiguredComponent::component)
                .toList();
    }

    static ClientPort clientPort(List<ConfiguredComponent<?>> components) {
        return components.stream()
                .map(ConfiguredComponent::config)
                .filter(ClientPort.class::isInstance)
                .map(ClientPort.class::cast)
                .findFirst()
                .orElseGet(NoClientPort::new);
    }

    /** Stands in for the client port on a node whose components serve none. */
    private record NoClientPort() implements ClientPort {
        @Override
        public PortConfig port() {
            return new PortConfig(new Address("127.0.0.1", 0), Optional.empty());
        }

        @Override
        public boolean allowInsecure() {
            return false;
        }
    }

    /** Returns the ports that other machines reach without TLS, because {@code node.allow-insecure} lets them. */
    public List<String> openPorts() {
        Map<String, PortConfig> ports = new LinkedHashMap<>();
        components.forEach(
                each -> each.port().ifPresent(port -> ports.put(each.component().name(), port)));
        ports.put("metrics", metrics);
        return ports.entrySet().stream()
                .filter(port -> port.getValue().isOpen())
                .map(port -> port.getKey() + ".listen " + port.getValue().listen())
                .toList();
    }

    /** Returns the names of the components whose client ports have TLS. */
    List<String> tlsPorts() {
        return components.stream()
                .filter(each -> each.port().flatMap(PortConfig::tls).isPresent())
                .map(each -> each.component().name())
                .toList();
    }

    /** Returns what a child process must not read, even if it may read a folder above. */
    List<Path> privatePaths(Optional<Path> file) {
        return Stream.of(
                        Stream.of(node.data()),
                        components.stream().flatMap(each -> each.privateFolders().stream()),
                        file.stream(),
                        file.map(each -> each.toAbsolutePath().getParent()).stream(),
                        peer.secretFile().stream(),
                        production.stream().map(Production::keys),
                        tlsFiles().map(TlsFiles::key),
                        encryption.stream()
                                .flatMap(keys ->
                                        Stream.concat(keys.masterKeys().file().stream(), Stream.of(keys.keyring()))))
                .flatMap(each -> each)
                .toList();
    }

    /** This node's identity. */
    public record Self(
            NodeId id,
            String region,
            String zone,
            Path data,
            Duration stopTimeout,
            int eventLoops,
            long diskReserve,
            boolean allowInsecure,
            SandboxConfig sandbox) {}

    /** @param members the initial members of a new cluster; empty for this node alone */
    public record Cluster(
            String name,
            List<ConfiguredMember> members,
            Optional<ConfiguredMember> self,
            Duration deadAfter,
            Duration keepDeleted) {
        public Cluster {
            members = List.copyOf(members);
            requireDistinct(members, "id", ConfiguredMember::id);
            requireDistinct(members, "peer", ConfiguredMember::peer);
            requireDistinct(members, "client", ConfiguredMember::client);
        }

        private static void requireDistinct(
                List<ConfiguredMember> members, String field, Function<ConfiguredMember, Object> getter) {
            Set<Object> seen = new HashSet<>();
            for (ConfiguredMember member : members) {
                if (!seen.add(getter.apply(member))) {
                    throw new IllegalArgumentException("cluster.members: two members have the " + field + " '"
                            + getter.apply(member) + "': give each its own");
                }
            }
        }
    }

    /**
     * Peer connection settings.
     *
     * @param secretFile the shared secret for peers without certificates
     */
    public record Peer(PortConfig port, Optional<Path> secretFile, LinkLimits limits) {}

    public record Store(StorageConfig storage, StoreConfig limits) {}

    public record Raft(RaftConfig.Timeouts timeouts, RaftConfig.Limits limits, int appendsInFlight) {}

    public record Links(boolean shapingAllowed, Map<String, Duration> delays) {
        public Links {
            if (!shapingAllowed && !delays.isEmpty()) {
                throw new IllegalArgumentException("links.delays needs links.shaping-allowed");
            }
        }
    }

    public record Log(LogLevel level, long fileMax, int filesKept) {}
}
