package meridian.chaos.load;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.chaos.base.Threads;
import meridian.testkit.SeededRandomness;

/**
 * The context of a workload.
 *
 * @param endpoints of all nodes
 * @param everything the key prefix of the whole round
 * @param name the workload's own prefix after that
 * @param timeline records every response
 * @param slowdown multiplies the clients' think times
 */
public record WorkloadContext(
        List<Endpoint> endpoints,
        String everything,
        String name,
        Timeline timeline,
        SeededRandomness randomness,
        int slowdown) {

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

    /** For a part of the workload that runs on these endpoints. */
    WorkloadContext part(String part, List<Endpoint> nodes) {
        return new WorkloadContext(nodes, prefix(), part, timeline, randomness.fork(), slowdown);
    }

    /** The time between two requests of a client. */
    public Duration thinkTime(Duration usual) {
        return usual.multipliedBy(slowdown);
    }

    /** For probes, whose interval is also their resolution: it grows by only a quarter of the slowdown. */
    public Duration probeInterval(Duration usual) {
        return Collections.max(List.of(usual, thinkTime(usual).dividedBy(4)));
    }

    public void think(Duration usual) {
        Threads.sleep(thinkTime(usual));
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
