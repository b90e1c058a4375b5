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
import meridian.api.Denials;
import meridian.autoscale.spec.Workload;
import meridian.cluster.JsonRow;
import meridian.component.NodeContext;
import meridian.run.ApplicationQuota;
import meridian.run.GroupName;
import meridian.run.ProcessRuntime;
import meridian.run.ProcessTemplate;

/** Lets the component that deploys applications run their services as targets. It checks no permissions, and methods may block. */
public final class ServiceTargets {
    private final NodeContext node;
    private final ScaleState state;
    private final ProcessRuntime runtime;
    private final Controllers controllers;
    private final int targetsMax;

    ServiceTargets(Resources resources, Controllers controllers, int targetsMax) {
        this.node = resources.node();
        this.state = resources.state();
        this.runtime = resources.runtime();
        this.controllers = controllers;
        this.targetsMax = targetsMax;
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
        String prefix = GroupName.allOf(application).toString();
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
                && state.rows(target.name(), target.regions().getFirst().region())
                        .pool
                        .get()
                        .isPresent();
    }

    /** Deletes the fencing token of an application that has no targets. */
    public void forget(String application) {
        node.state().update(token(application)::delete);
    }

    /** Returns what the controllers of a target have last observed, by region; nothing if it does not exist. */
    public Map<String, CompletableFuture<ScaleApi.Live>> observe(GroupName service) {
        String target = service.toString();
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
     * Returns why the nodes cannot run an application's targets beside all others.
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
                .filter(each -> !GroupName.allOf(application).includes(each.group()))
                .toList();
        List<String> problems = new ArrayList<>();
        if (others.size() + wanted.size() > targetsMax && !wanted.isEmpty()) {
            problems.add("the cluster would exceed autoscale.targets-max (" + targetsMax + ")");
        }
        List<ScaleState.Entry> own = wanted.stream()
                .map(each -> new ScaleState.Entry(new ScaleState.Definition(each), each.target()))
                .toList();
        Set<String> regions = new TreeSet<>(runs.keySet());
        wanted.forEach(each -> regions.addAll(each.regionNames()));
        for (String region : regions) {
            ProcessRuntime.Demand demand = new ProcessRuntime.Demand(
                    minimums(own, region), runs.getOrDefault(region, Map.of()), minimums(others, region), quota);
            runtime.fitProblem(region, demand).ifPresent(problems::add);
        }
        return problems;
    }

    private static List<ProcessRuntime.Minimum> minimums(List<ScaleState.Entry> entries, String region) {
        List<ProcessRuntime.Minimum> minimums = new ArrayList<>();
        for (ScaleState.Entry entry : entries) {
            if (entry.regions().contains(region)
                    && entry.target().workload() instanceof Workload.Processes(ProcessTemplate template)) {
                minimums.add(new ProcessRuntime.Minimum(
                        entry.name(), template, entry.target().policy().min()));
            }
        }
        return minimums;
    }
}
