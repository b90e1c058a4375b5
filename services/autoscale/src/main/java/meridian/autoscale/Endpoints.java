package meridian.autoscale;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.autoscale.spec.Workload;
import meridian.base.Disk;
import meridian.server.EndpointClient;
import meridian.server.HttpEndpoint;
import meridian.server.Refusal;

/** The clients of {@code autoscale.endpoints}. Targets name them, so that no user chooses an address or sees a token. */
final class Endpoints implements AutoCloseable {
    private final Map<String, EndpointClient> clients = new TreeMap<>();

    Endpoints(Map<String, HttpEndpoint> configured, Disk disk) {
        if (HttpEndpoint.IN_CLUSTER.tokenFile().filter(disk::exists).isPresent()) {
            clients.put(Workload.Kubernetes.DEFAULT_ENDPOINT, new EndpointClient(HttpEndpoint.IN_CLUSTER, disk));
        }
        configured.forEach((name, endpoint) -> clients.put(name, new EndpointClient(endpoint, disk)));
    }

    Set<String> names() {
        return clients.keySet();
    }

    EndpointClient get(String name) {
        return Optional.ofNullable(clients.get(name))
                .orElseThrow(() -> new Refusal(REFUSED, "the controller's node lacks autoscale.endpoints." + name));
    }

    @Override
    public void close() {
        clients.values().forEach(EndpointClient::close);
    }
}
