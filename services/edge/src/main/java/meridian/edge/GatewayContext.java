package meridian.edge;

import java.util.Map;
import java.util.Optional;
import meridian.base.Environment;
import meridian.edge.guard.ClusterUsers;
import meridian.edge.service.Discovery;
import meridian.edge.service.EndpointResolver;
import meridian.server.EventLoops;
import meridian.server.Metrics;
import meridian.server.PrivateNetwork;
import meridian.server.trace.Tracer;
import meridian.server.trace.TracingConfig;

/**
 * A gateway's dependencies on its host process.
 *
 * @param directories endpoint discovery sources besides DNS
 * @param loops the process's existing event loops
 * @param node empty for a standalone gateway
 */
public record GatewayContext(
        Environment environment,
        Map<Discovery.By, EndpointResolver> directories,
        Metrics metrics,
        Optional<EventLoops> loops,
        Optional<Tracer> tracer,
        Optional<ClusterUsers> users,
        Optional<GatewayNode> node) {
    /** For a standalone gateway. */
    public static GatewayContext alone() {
        Environment environment = Environment.ofMachine();
        return new GatewayContext(
                environment,
                Map.of(),
                new Metrics(environment.ticker()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    PrivateNetwork privateNetwork() {
        return node.map(each -> each.context().privateNetwork()).orElse(PrivateNetwork.NONE);
    }

    /** The caller closes its tracer. */
    public GatewayContext traced(TracingConfig config) {
        return new GatewayContext(
                environment,
                directories,
                metrics,
                loops,
                config.open(Map.of("service.name", "meridian-gateway"), environment),
                users,
                node);
    }
}
