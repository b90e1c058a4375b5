package meridian.autoscale;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.List;
import meridian.autoscale.driver.Driver;
import meridian.autoscale.driver.KubernetesDriver;
import meridian.autoscale.driver.PipelineDriver;
import meridian.autoscale.driver.ProcessDriver;
import meridian.autoscale.driver.WebhookDriver;
import meridian.autoscale.spec.Target;
import meridian.autoscale.spec.Workload;
import meridian.cluster.Rpc;
import meridian.cluster.Site;
import meridian.component.GatewayLoad;
import meridian.component.NodeContext;
import meridian.component.Pipelines;
import meridian.run.InstanceSet;
import meridian.run.ProcessRuntime;
import meridian.run.ProcessTemplate;
import meridian.server.Refusal;

/** What the controllers and operations of a node share. */
record Resources(
        NodeContext node,
        ScaleState state,
        Endpoints endpoints,
        ProcessRuntime runtime,
        Rpc<String, GatewayLoad.Counters[]> gateways) {
    static Resources of(NodeContext node, AutoscaleConfig config, ProcessRuntime runtime) {
        return new Resources(
                node,
                new ScaleState(node.state(), node.environment().clock(), runtime),
                new Endpoints(config.endpoints(), node.environment().disk()),
                runtime,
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
            case Workload.Processes(ProcessTemplate template) ->
                new ProcessDriver(runtime.instances(entry.group(), instancesHere(entry, template)), target.policy());
            case Workload.Kubernetes workload ->
                new KubernetesDriver(workload, endpoints.get(workload.endpoint()), target.timeout());
            case Workload.Webhook webhook ->
                new WebhookDriver(target.name(), self(), endpoints.get(webhook.endpoint()), target.timeout());
            case Workload.Pipeline pipeline -> new PipelineDriver(pipeline, use(Pipelines.class, "pipelines"));
        };
    }

    /** The regions of a service may run different processes. */
    private InstanceSet instancesHere(ScaleState.Entry entry, ProcessTemplate template) {
        String region = self().region();
        ServiceTarget service = entry.definition().service();
        List<InstanceSet> sets = service == null ? List.of() : service.regions();
        return sets.stream()
                .filter(each -> each.region().equals(region))
                .findFirst()
                .orElse(InstanceSet.of(region, template));
    }

    <T> T use(Class<T> type, String name) {
        return node.services()
                .find(type)
                .orElseThrow(() -> new Refusal(REFUSED, "the controller's node runs without " + name));
    }
}
