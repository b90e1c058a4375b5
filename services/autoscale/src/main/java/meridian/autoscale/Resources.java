package meridian.autoscale;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Optional;
import meridian.autoscale.driver.Driver;
import meridian.autoscale.driver.KubernetesDriver;
import meridian.autoscale.driver.PipelineDriver;
import meridian.autoscale.driver.WebhookDriver;
import meridian.autoscale.process.Agent;
import meridian.autoscale.process.ProcessDriver;
import meridian.autoscale.spec.ProcessTemplate;
import meridian.autoscale.spec.Target;
import meridian.autoscale.spec.Workload;
import meridian.cluster.Rpc;
import meridian.cluster.Site;
import meridian.component.GatewayLoad;
import meridian.component.NodeContext;
import meridian.component.Pipelines;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** What the controllers and operations of a node share. */
record Resources(
        NodeContext node,
        ScaleState state,
        Endpoints endpoints,
        Agent agent,
        Rpc<String, GatewayLoad.Counters[]> gateways) {
    static Resources of(NodeContext node, AutoscaleConfig config) {
        return new Resources(
                node,
                new ScaleState(node.state(), node.environment().clock()),
                new Endpoints(config.endpoints(), node.environment().disk()),
                new Agent(node, config.process()),
                node.cluster()
                        .rpc(
                                Rpc.Spec.of("autoscale-gateway-load", String.class, GatewayLoad.Counters[].class),
                                service -> node
                                        .services()
                                        .find(GatewayLoad.class)
                                        .flatMap(gateway -> gateway.counters(service))
                                        .stream()
                                        .toArray(GatewayLoad.Counters[]::new)));
    }

    Site self() {
        return node.cluster().self();
    }

    Driver driver(ScaleState.Entry entry) {
        Target target = entry.target();
        return switch (target.workload()) {
            case Workload.Processes(ProcessTemplate spec) ->
                processDriver(target, spec, entry.definition().service());
            case Workload.Kubernetes workload ->
                new KubernetesDriver(workload, endpoints.get(workload.endpoint()), target.timeout());
            case Workload.Webhook webhook ->
                new WebhookDriver(target.name(), self(), endpoints.get(webhook.endpoint()), target.timeout());
            case Workload.Pipeline pipeline -> new PipelineDriver(pipeline, use(Pipelines.class, "pipelines"));
        };
    }

    private Driver processDriver(Target target, ProcessTemplate spec, @Nullable ServiceTarget service) {
        if (service != null) {
            for (var region : service.regions()) {
                if (region.name().equals(self().region())) {
                    return new ProcessDriver(
                            node, agent, target, region.process(), Optional.ofNullable(region.canary()));
                }
            }
        }
        return new ProcessDriver(node, agent, target, spec, Optional.empty());
    }

    <T> T use(Class<T> type, String name) {
        return node.services()
                .find(type)
                .orElseThrow(() -> new Refusal(REFUSED, "the controller's node runs without " + name));
    }
}
