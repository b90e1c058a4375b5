package meridian.chaos.load;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.testkit.SeededRandomness;

/**
 * The context of a workload.
 *
 * @param endpoints of all nodes
 * @param everything the key prefix of the whole round
 * @param name the workload's own prefix after that
 * @param timeline records every response
 */
public record WorkloadContext(
        List<Endpoint> endpoints, String everything, String name, Timeline timeline, SeededRandomness randomness) {

    public WorkloadContext {
        endpoints = List.copyOf(endpoints);
    }

    /** The workload's key prefix. */
    public String prefix() {
        return everything + name + "/";
    }

    public Bytes own() {
        return Bytes.utf8(prefix());
    }

    /** The address of this process that the nodes reach. */
    public InetAddress ownAddress() throws IOException {
        Address node = endpoints.getFirst().address();
        try (DatagramSocket route = new DatagramSocket()) {
            route.connect(InetAddress.ofLiteral(node.host()), node.port());
            return route.getLocalAddress();
        }
    }

    /** Connections of its own to all nodes. */
    public List<StoreClient> connect() {
        return endpoints.stream().map(StoreClient::new).toList();
    }
}
