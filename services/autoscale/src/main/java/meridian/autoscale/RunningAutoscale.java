package meridian.autoscale;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import meridian.autoscale.driver.Condition;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.component.ComponentStatus;
import meridian.component.Impact;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.RegionFailure;
import meridian.component.ResourceImpact;
import meridian.component.RunningComponent;
import meridian.run.ProcessRuntime;
import meridian.run.local.LocalRuntime;
import meridian.server.MetricSource;
import meridian.server.Tasks;

/** Autoscaling on one node. Its status and metrics need no login, so they name no target. */
final class RunningAutoscale implements RunningComponent {
    private final LocalRuntime runtime;
    private final Resources resources;
    private final Controllers controllers;

    record Details(int targets, int instances) {}

    RunningAutoscale(AutoscaleConfig config, NodeContext node) {
        this.runtime = new LocalRuntime(
                node, config.process(), target -> node.api().applicationWith(TargetKind.KIND.id(target)));
        node.services().offer(ProcessRuntime.class, runtime);
        this.resources = Resources.of(node, config, runtime);
        this.controllers = new Controllers(resources);
        new ScaleOperations(resources, controllers, config).register();
        node.services().offer(ServiceTargets.class, new ServiceTargets(resources, controllers, config.targetsMax()));
        MetricSource<List<Condition.State>> metrics = node.metrics()
                .observe(controllers::states)
                .gauge(
                        "meridian.autoscale.instances",
                        "Instances of the process driver on this node",
                        _ -> runtime.onThisNode().instances());
        for (Condition.State state : Condition.State.values()) {
            metrics.gauge(
                    "meridian.autoscale.targets",
                    "Targets that this node controls",
                    all -> Collections.frequency(all, state),
                    "state",
                    state.label());
        }
    }

    /** A failing target is a problem but not a state: one user's mistake must not block a rolling restart. */
    @Override
    public Optional<ComponentStatus> status() {
        List<Condition.State> states = controllers.states();
        int instances = runtime.onThisNode().instances();
        ComponentStatus status = controllers.isInUse() || instances > 0
                ? new ComponentStatus(
                        ComponentStatus.State.READY,
                        "controls " + Formats.count(states.size(), "target") + ", runs "
                                + Formats.count(instances, "instance"))
                : new ComponentStatus(ComponentStatus.State.IDLE, "no targets");
        for (Condition.State state : new TreeSet<>(states)) {
            if (state.isFailing()) {
                status = status.with(Problem.warning(
                                resources.self().node() + " reports "
                                        + Formats.count(Collections.frequency(states, state), "autoscaling target")
                                        + " in state " + state.label(),
                                "The capacity may not follow the load until the cause is removed.")
                        .with("meridian scale list", "Shows each target's state and its reason."));
            }
        }
        return Optional.of(status.withDetails(new Details(states.size(), instances)));
    }

    @Override
    public List<String> pendingHandover(NodeId member) {
        int left = member.equals(resources.self().node()) ? runtime.onThisNode().instances() : 0;
        return left == 0
                ? List.of()
                : List.of(Formats.count(left, "instance") + " to replace on other nodes of the region");
    }

    @Override
    public List<ResourceImpact> regionImpact() {
        List<CompletableFuture<ResourceImpact>> requested = resources.state().all().stream()
                .map(entry -> Tasks.supply(() -> survey(entry)))
                .toList();
        return requested.stream().map(CompletableFuture::join).toList();
    }

    private ResourceImpact survey(ScaleState.Entry entry) {
        Map<String, ScaleApi.Live> pools = entry.regions().stream()
                .collect(Collectors.toMap(
                        region -> region,
                        region -> controllers.live(entry.name(), region, false).join()));
        return new ResourceImpact(
                "scaling of " + entry.name(),
                ResourceImpact.readersOf(Permissions.SCALE, entry.name()),
                failure -> impactOn(pools, failure).and(failure.needs(ResourceImpact.DEFAULT_SPACE)));
    }

    /** Instances are never replaced in another region. The registry reports on those that run. */
    private static Impact impactOn(Map<String, ScaleApi.Live> pools, RegionFailure failure) {
        List<ScaleApi.Live> left = pools.entrySet().stream()
                .filter(each -> !each.getKey().equals(failure.region()))
                .map(Map.Entry::getValue)
                .toList();
        return left.isEmpty()
                ? Impact.stops("the target has no other region")
                : Impact.unknown("no other region reports that it can scale")
                        .with(Impact.Loss.NONE)
                        .when(left.stream()
                                .allMatch(live -> live.ready() == null
                                        || live.condition().state().isFailing()));
    }

    @Override
    public void close() {
        controllers.close();
        runtime.close();
        resources.endpoints().close();
    }
}
