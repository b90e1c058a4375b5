package meridian.autoscale.process;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.autoscale.spec.ApplicationQuota;
import meridian.autoscale.spec.ProcessTemplate;
import meridian.autoscale.spec.Target;
import meridian.autoscale.spec.Workload;
import meridian.component.Formats;

/** Checks whether the minimum sizes of targets fit on the nodes of a region, by placing each instance on the node with the most free slots. */
public final class Fit {
    private final String region;
    private final List<Capacity> free;
    private final boolean isEnabled;
    private final String memorySetting;
    private final String instancesSetting;

    public Fit(String region, Collection<Capacity> nodes) {
        this(region, nodes, "autoscale.process.memory-max", "autoscale.process.instances-max");
    }

    private Fit(String region, Collection<Capacity> nodes, String memorySetting, String instancesSetting) {
        this.memorySetting = memorySetting;
        this.instancesSetting = instancesSetting;
        this.region = region;
        this.free = new ArrayList<>(nodes);
        this.isEnabled = nodes.stream().anyMatch(node -> node.instances() > 0);
    }

    /** Returns the check against an application's part of each node. */
    public static Fit ofQuota(String region, Collection<Capacity> nodes, ApplicationQuota quota) {
        return new Fit(region, nodes.stream().map(quota::of).toList(), "quota.memory", "quota.instances");
    }

    /** Returns the problem of a region in which no node has the process driver. */
    public static String disabledIn(String region) {
        return "no node in the region " + region
                + " runs programs: set autoscale.process.enabled in the nodes' configuration, and restart them";
    }

    /** Takes the capacity for a target that already runs, as far as there is any. */
    public void reserve(Target target) {
        if (target.workload() instanceof Workload.Processes(ProcessTemplate spec)) {
            var _ = place(Capacity.neededBy(spec), target.policy().min());
        }
    }

    /**
     * Returns the first problem. A rollout needs one more instance of each target.
     *
     * @param runs processes that start at times, by name
     */
    public Optional<String> problem(List<Target> targets, Map<String, ProcessTemplate> runs) {
        if (!isEnabled) {
            return Optional.of(free.isEmpty() ? "the cluster has no node in " + region : disabledIn(region));
        }
        List<Target> largestFirst = targets.stream()
                .sorted(Comparator.comparingLong(each -> -needOf(each).memoryBytes()))
                .toList();
        for (Target target : largestFirst) {
            if (!place(needOf(target), target.policy().min())) {
                return Optional.of(describe(
                        target.name(), "its " + Formats.count(target.policy().min(), "instance"), needOf(target)));
            }
        }
        for (Map.Entry<String, ProcessTemplate> run : runs.entrySet()) {
            Capacity need = Capacity.neededBy(run.getValue());
            if (free.stream().allMatch(node -> node.slots(need) == 0)) {
                return Optional.of(describe(run.getKey(), "a run", need));
            }
        }
        return largestFirst.stream()
                .filter(target -> !place(needOf(target), 1))
                .findFirst()
                .map(target -> describe(target.name(), "the further instance that a rollout starts", needOf(target)));
    }

    private static Capacity needOf(Target target) {
        return Capacity.neededBy(((Workload.Processes) target.workload()).template());
    }

    private boolean place(Capacity need, int count) {
        for (int i = 0; i < count; i++) {
            Optional<Capacity> best = free.stream()
                    .filter(node -> node.slots(need) > 0)
                    .max(Comparator.comparingInt(node -> node.slots(need)));
            if (best.isEmpty()) {
                return false;
            }
            free.set(free.indexOf(best.get()), best.get().minus(need));
        }
        return true;
    }

    private String describe(String name, String what, Capacity need) {
        String start = name + " does not fit in " + region + ": ";
        if (need.containers() && free.stream().noneMatch(Capacity::containers)) {
            return start + "no node has the program of autoscale.process.container-runtime";
        }
        long memory = free.stream().mapToLong(Capacity::memoryBytes).max().orElse(0);
        long milliCpus = free.stream().mapToLong(Capacity::milliCpus).max().orElse(0);
        String lack = need.memoryBytes() > memory
                ? Formats.bytes(need.memoryBytes()) + " for " + what + "; the most that one has left is "
                        + Formats.bytes(memory) + " (" + memorySetting + ")"
                : need.milliCpus() > milliCpus
                        ? need.milliCpus() / 1000.0 + " CPUs for " + what + "; the most that one has left is "
                                + milliCpus / 1000.0 + " (autoscale.process.cpus-max)"
                        : "a slot with enough memory and CPUs for " + what + " (" + instancesSetting + ")";
        return start + "no node has " + lack;
    }
}
