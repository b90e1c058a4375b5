package meridian.chaos.load;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.command.ApiClient;
import meridian.node.FolderLock;
import meridian.server.TlsFiles;

/**
 * A node's client endpoints.
 *
 * @param ports the first declared port of each component, by component name, and {@code metrics}
 * @param certificates the output folder of {@code meridian cert init}, if these ports use TLS
 * @param data the node's data folder
 */
public record Endpoint(
        NodeId node,
        Address address,
        Map<String, Address> ports,
        Optional<Path> certificates,
        Path data,
        String space) {
    /** By folder. Creating a factory is too slow to do it for each connection. */
    private static final Map<Path, SSLSocketFactory> SOCKETS = new ConcurrentHashMap<>();

    public Address port(String component) {
        return Objects.requireNonNull(ports.get(component), component);
    }

    /** For changes of users while access control is off. Empty while the node is down. */
    public String ownerSecret() {
        return FolderLock.holder(data).flatMap(FolderLock.Holder::ownerSecret).orElse("");
    }

    /** Returns a client of the administration API, with the owner's secret. */
    public ApiClient api() {
        return new ApiClient(
                address.toString(), Optional.empty(), Optional.of(ownerSecret()).filter(secret -> !secret.isEmpty()));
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
        return new Endpoint(node, address, ports, certificates, data, other);
    }
}
