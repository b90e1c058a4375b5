package meridian.chaos.load;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.NodeId;

/**
 * Where a node takes requests.
 *
 * @param ports the first declared port of each component, by the component's name
 * @param certificates the folder that {@code meridian cert init} has filled, if these ports use TLS
 */
public record Endpoint(
        NodeId node, Address address, Map<String, Address> ports, Optional<Path> certificates, String space) {
    public Address port(String component) {
        return Objects.requireNonNull(ports.get(component), component);
    }

    /** What has signed the node's certificate. */
    public Optional<Path> authority() {
        return certificates.map(folder -> folder.resolve("nodes-authority.crt"));
    }

    /** For another space than the default one, which has no name here. */
    Endpoint in(String other) {
        return new Endpoint(node, address, ports, certificates, other);
    }
}
