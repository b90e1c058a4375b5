package meridian.autoscale;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import meridian.access.Authorizer;
import meridian.autoscale.process.Agent;
import meridian.autoscale.process.Capacity;
import meridian.autoscale.process.Fit;
import meridian.autoscale.spec.ApplicationQuota;
import meridian.autoscale.spec.ProcessTemplate;
import meridian.autoscale.spec.Target;
import meridian.base.NodeId;
import meridian.cluster.JsonRow;
import meridian.component.NodeContext;
import meridian.component.api.Denials;

/** Lets the component that deploys applications run their services as targets. It checks no permissions, and methods may block. */
public final class ServiceTargets {
    private final NodeContext node;
    private final ScaleState state;
    private final Agent agent;
    private final Controllers controllers;
    private final int targetsMax;

    ServiceTargets(Resources resources, Controllers controllers, int targetsMax) {
        this.node = resources.node();
        this.state = resources.state();
        this.agent = resources.agent();
        this.controllers = controllers;
        this.targetsMax = targetsMax;
    }

    public Agent agent() {
        return agent;
    }

    private JsonRow<Long> token(String application) {
        return new JsonRow<>(node.state(), "applications/" + application, Long.class);
    }

    /**
     * Replaces an application's targets. It writes nothing if they are as wanted.
     *
     * @param fencingToken a call with a lower one than an earlier call has no effect
     */
    public void replace(String application, long fencingToken, List<ServiceTarget> wanted) {
        String prefix = ServiceTarget.nameOf(application, "");
        Set<String> removed = new HashSet<>();
        state.definition(prefix).below().keySet().forEach(service -> removed.add(prefix + service));
        wanted.forEach(each -> removed.remove(each.name()));
        List<ServiceTarget> changed =
                wanted.stream().filter(each -> !isRunning(each)).toList();
        if (removed.isEmpty() && changed.isEmpty()) {
            return;
        }
        node.state().update(txn -> {
            if (token(application).get(txn).orElse(0L) <= fencingToken) {
                token(application).put(txn, fencingToken);
                removed.forEach(name -> state.delete(txn, name));
                changed.forEach(each -> state.save(txn, each.name(), new ScaleState.Definition(each)));
            }
        });
        changed.forEach(each -> state.find(each.name()).ifPresent(controllers::wake));
    }

    /** A restored target has no pools. */
    private boolean isRunning(ServiceTarget target) {
        return state.definition(target.name()).get().equals(Optional.of(new ScaleState.Definition(target)))
                && state.rows(target.name(), target.regions().getFirst().name())
                        .pool
                        .get()
                        .isPresent();
    }

    /** Deletes the fencing token and the quota of an application that has no targets. */
    public void forget(String application) {
        node.state().update(txn -> {
            token(application).delete(txn);
            agent.quotas().row(application).delete(txn);
        });
    }

    /** Returns what the controllers of a target have last observed, by region; nothing if it does not exist. */
    public Map<String, CompletableFuture<ScaleApi.Live>> observe(String target) {
        Map<String, CompletableFuture<ScaleApi.Live>> regions = new LinkedHashMap<>();
        state.find(target)
                .ifPresent(entry -> entry.regions()
                        .forEach(region -> regions.put(region, controllers.live(target, region, false))));
        return regions;
    }

    /** Returns why this user may not read the target's signals. */
    public static Optional<String> signalDenial(Authorizer user, ServiceTarget target) {
        return Denials.of(
                user,
                target.target().policy().signals().stream()
                        .flatMap(Permissions::of)
                        .toList());
    }

    /**
     * Returns why the nodes cannot run an application's targets beside all others. A region with a node that does not respond is not
     * checked: its outage must not block releases.
     *
     * @param runs what the application starts besides, by region and name; each must fit by itself
     * @param quota empty if it is not known yet
     */
    public List<String> problems(
            String application,
            List<ServiceTarget> wanted,
            Map<String, Map<String, ProcessTemplate>> runs,
            Optional<ApplicationQuota> quota) {
        List<ScaleState.Entry> others = state.all().stream()
                .filter(each -> !each.name().startsWith(ServiceTarget.nameOf(application, "")))
                .toList();
        List<String> problems = new ArrayList<>();
        if (others.size() + wanted.size() > targetsMax && !wanted.isEmpty()) {
            problems.add("the cluster would exceed autoscale.targets-max (" + targetsMax + ")");
        }
        Set<String> regions = new TreeSet<>(runs.keySet());
        wanted.forEach(each -> regions.addAll(each.regionNames()));
        for (String region : regions) {
            Set<NodeId> members =
                    node.cluster().nodes(each -> each.site().region().equals(region));
            Map<NodeId, Capacity> capacities = agent.capacities(members);
            if (capacities.size() == members.size()) {
                Fit fit = new Fit(region, capacities.values());
                others.stream()
                        .filter(each -> each.regions().contains(region))
                        .map(ScaleState.Entry::target)
                        .forEach(fit::reserve);
                List<Target> own = wanted.stream()
                        .filter(each -> each.regionNames().contains(region))
                        .map(ServiceTarget::target)
                        .toList();
                Map<String, ProcessTemplate> ownRuns = runs.getOrDefault(region, Map.of());
                Optional<String> problem = fit.problem(own, ownRuns);
                if (problem.isEmpty() && quota.isPresent()) {
                    problem = Fit.ofQuota(region, capacities.values(), quota.get())
                            .problem(own, ownRuns);
                }
                problem.ifPresent(problems::add);
            }
        }
        return problems;
    }
}
