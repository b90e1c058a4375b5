package meridian.chaos.load;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.chaos.base.Folders;
import meridian.command.ApiClient;
import meridian.node.FolderLock;
import meridian.server.TlsFiles;

/**
 * A node's client endpoints.
 *
 * @param ports the first declared port of each component, by component name, and {@code metrics}
 * @param certificates the output folder of {@code meridian cert init}, if these ports use TLS
 * @param secure whether the client port at {@code address} uses TLS too
 * @param data the node's data folder
 */
public record Endpoint(
        NodeId node,
        Address address,
        Map<String, Address> ports,
        Optional<Path> certificates,
        boolean secure,
        Path data,
        String space) {
    public static final String ROOT_PASSWORD = "only-for-tests";

    /** By folder. Creating a factory is too slow to do it for each connection. */
    private static final Map<Path, SSLSocketFactory> SOCKETS = new ConcurrentHashMap<>();

    public Address port(String component) {
        return Objects.requireNonNull(ports.get(component), component);
    }

    /** For changes of users while access control is off. Empty while the node is down. */
    public String ownerSecret() {
        return FolderLock.holder(data).flatMap(FolderLock.Holder::ownerSecret).orElse("");
    }

    /** It exists once access control is on, which needs hosts with certificates. */
    public Optional<Path> rootTokenFile() {
        return certificates.map(folder -> folder.resolve("root.token"));
    }

    public Optional<String> rootToken() {
        return rootTokenFile().filter(Files::exists).map(Folders::read);
    }

    /** Returns root's token if access control is on, and otherwise the owner's secret. */
    public String credential() {
        return rootToken().orElseGet(this::ownerSecret);
    }

    /** Returns a client of the administration API, which may do everything. */
    public ApiClient api() {
        return new ApiClient(
                address.toString(),
                secure ? Optional.of(() -> tls().orElseThrow()) : Optional.empty(),
                Optional.of(credential()).filter(secret -> !secret.isEmpty()));
    }

    /** Returns the options with which the product's command reaches this node. */
    public List<String> options() {
        List<String> options = new ArrayList<>(List.of("--endpoints", address.toString()));
        if (secure) {
            Path folder = certificates.orElseThrow();
            options.addAll(List.of("--cacert", authority().orElseThrow().toString()));
            options.addAll(List.of("--cert", folder.resolve("client-root.crt").toString()));
            options.addAll(List.of("--key", folder.resolve("client-root.key").toString()));
        }
        return options;
    }

    /** The CA of the node's certificate. */
    public Optional<Path> authority() {
        return certificates.map(folder -> folder.resolve("nodes-authority.crt"));
    }

    /** Sockets with the root user's certificate, if these ports use TLS. */
    public Optional<SSLSocketFactory> tls() {
        return certificates.map(folder -> SOCKETS.computeIfAbsent(
                folder,
                _ -> TlsFiles.clientSockets(
                        authority().orElseThrow(),
                        folder.resolve("client-root.crt"),
                        folder.resolve("client-root.key"))));
    }

    /** For another space than the default one, which has no name here. */
    Endpoint in(String other) {
        return new Endpoint(node, address, ports, certificates, secure, data, other);
    }
}
