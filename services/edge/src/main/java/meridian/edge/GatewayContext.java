package meridian.edge;

import java.util.Map;
import java.util.Optional;
import meridian.base.Environment;
import meridian.edge.service.Discovery;
import meridian.edge.service.EndpointResolver;
import meridian.server.EventLoops;
import meridian.server.Metrics;
import meridian.server.trace.Tracer;
import meridian.server.trace.TracingConfig;

/**
 * What a gateway is given by the process that it runs in.
 *
 * @param directories where endpoints can be found, beside DNS
 * @param loops those that the process has already
 */
public record GatewayContext(
        Environment ports,
        Map<Discovery.By, EndpointResolver> directories,
        Metrics metrics,
        Optional<EventLoops> loops,
        Optional<Tracer> tracer) {
    /** For a gateway that is all there is in a process. */
    public static GatewayContext alone() {
        Environment ports = Environment.ofMachine();
        return new GatewayContext(ports, Map.of(), new Metrics(ports.ticker()), Optional.empty(), Optional.empty());
    }

    /** Whoever asks for it closes its tracer. */
    public GatewayContext traced(TracingConfig config) {
        return new GatewayContext(
                ports, directories, metrics, loops, config.open(Map.of("service.name", "meridian-gateway"), ports));
    }
}
