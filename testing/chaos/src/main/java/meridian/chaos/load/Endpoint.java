package meridian.chaos.load;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.NodeId;

/**
 * A node's client endpoints.
 *
 * @param ports the first declared port of each component, by component name, and {@code metrics}
 * @param certificates the output folder of {@code meridian cert init}, if these ports use TLS
 */
public record Endpoint(
        NodeId node, Address address, Map<String, Address> ports, Optional<Path> certificates, String space) {
    public Address port(String component) {
        return Objects.requireNonNull(ports.get(component), component);
    }

    /** The CA of the node's certificate. */
    public Optional<Path> authority() {
        return certificates.map(folder -> folder.resolve("nodes-authority.crt"));
    }

    /** For another space than the default one, which has no name here. */
    Endpoint in(String other) {
        return new Endpoint(node, address, ports, certificates, other);
    }
}
