package meridian.component;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The section {@code production} of a node's configuration, from which the other sections get {@link Component#configureProduction
 * other defaults}.
 *
 * @param host at which other nodes reach this one
 * @param names further ones for its certificate
 * @param keys the folder with its certificates and keys
 * @param open the components whose clients may be on other machines
 */
public record Production(String host, List<String> names, Path keys, Optional<String> domain, List<String> open) {
    public static final String NODE_CERTIFICATE = "node.crt";
    public static final String NODE_KEY = "node.key";
    public static final String NODES_AUTHORITY = "nodes-authority.crt";
    public static final String CLIENTS_AUTHORITY = "clients-authority.crt";

    /** Makes a section listen on all addresses, with TLS. */
    public void listenEverywhere(ObjectNode section, PortSpec port) {
        section.put(port.key(), "0.0.0.0:" + port.usual());
        addTls(section, port);
    }

    public void addTls(ObjectNode section, PortSpec port) {
        ObjectNode tls = section.putObject("tls")
                .put("certificate", keys.resolve(NODE_CERTIFICATE).toString())
                .put("key", keys.resolve(NODE_KEY).toString());
        if (port.clientCertificates()) {
            tls.put("authorities", keys.resolve(CLIENTS_AUTHORITY).toString());
        }
    }
}
