package meridian.main;

import java.util.Map;
import java.util.Optional;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.NodeLocality;
import meridian.component.RunningComponent;
import meridian.server.config.Fields;
import meridian.server.trace.Tracer;
import meridian.server.trace.TracingConfig;

/** Provides a {@link Tracer} to later components if a collector is configured. */
final class TracingComponent implements Component<TracingConfig> {
    @Override
    public String name() {
        return "tracing";
    }

    @Override
    public String meaning() {
        return "Request tracing with OpenTelemetry.";
    }

    @Override
    public TracingConfig configure(Fields section) {
        return TracingConfig.read(section);
    }

    @Override
    public RunningComponent start(TracingConfig config, NodeContext node) {
        NodeLocality place = node.locality();
        Optional<Tracer> tracer = config.open(
                Map.of(
                        "service.name",
                        "meridian",
                        "service.namespace",
                        node.locality().cluster(),
                        "service.instance.id",
                        place.id(),
                        "cloud.region",
                        place.region()),
                node.environment());
        tracer.ifPresent(each -> node.services().offer(Tracer.class, each));
        return () -> tracer.ifPresent(Tracer::close);
    }
}
