package meridian.flow;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.cluster.Rpc;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.component.Topics;
import meridian.pipeline.WorkerApi;
import meridian.server.PortConfig;

/** Finds the ports on which jobs reach the nodes. */
final class NodeAddresses {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final PortConfig port;
    private final Rpc<String, WorkerApi.Node> rpc;

    NodeAddresses(NodeContext node, FlowConfig config) {
        this.node = node;
        this.port = config.port();
        this.rpc =
                node.cluster().rpc(Rpc.Spec.of("flow-addresses", String.class, WorkerApi.Node.class), this::seenFrom);
    }

    /** A job within a worker uses only its own node, since it ends with that node. */
    List<WorkerApi.Node> own() {
        return List.of(seenFrom(node.cluster().self().region()));
    }

    /** Returns the nodes that respond, for a job on an external cluster. */
    List<WorkerApi.Node> all() {
        return Stream.concat(
                        own().stream(), rpc.callAll(node.cluster().self().region(), TIMEOUT).join().values().stream())
                .distinct()
                .toList();
    }

    private WorkerApi.Node seenFrom(String region) {
        return new WorkerApi.Node(
                reachable(node.services().use(Topics.class).loginPort())
                        .listen()
                        .toString(),
                reachable(node.services().use(Buckets.class).port()).url(),
                reachable(port).url(),
                region.equals(node.cluster().self().region()));
    }

    private PortConfig reachable(PortConfig bound) {
        return bound.listen().isWildcard()
                ? new PortConfig(
                        new Address(node.locality().host(), bound.listen().port()), bound.tls())
                : bound;
    }
}
