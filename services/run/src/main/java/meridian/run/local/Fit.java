package meridian.run.local;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Formats;
import meridian.run.ApplicationQuota;
import meridian.run.ProcessRuntime.Minimum;
import meridian.run.ProcessTemplate;

/** Checks whether the minimum sizes of groups fit on the nodes of a region, by placing each instance on the node with the most free slots. */
final class Fit {
    static final String IMAGES_NEED = "they need Podman, and isolation, which `meridian doctor` checks";

    private final String region;
    private final List<Capacity> free;
    private final boolean isEnabled;
    private final String memorySetting;
    private final String instancesSetting;

    Fit(String region, Collection<Capacity> nodes) {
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
    static Fit ofQuota(String region, Collection<Capacity> nodes, ApplicationQuota quota) {
        return new Fit(
                region, nodes.stream().map(node -> node.within(quota)).toList(), "quota.memory", "quota.instances");
    }

    /** Takes the capacity for a group that already runs, as far as there is any. */
    void reserve(Minimum group) {
        var _ = place(needOf(group), group.count());
    }

    /**
     * Returns the first problem. A rollout needs one more instance of each group that does not stop first.
     *
     * @param runs processes that start at times, by name
     */
    Optional<String> problem(List<Minimum> groups, Map<String, ProcessTemplate> runs) {
        if (!isEnabled) {
            return Optional.of(
                    free.isEmpty() ? "the cluster has no node in " + region : ProcessConfig.disabledIn(region));
        }
        List<Minimum> largestFirst = groups.stream()
                .sorted(Comparator.comparingLong(each -> -needOf(each).memoryBytes()))
                .toList();
        for (Minimum group : largestFirst) {
            if (!place(needOf(group), group.count())) {
                return Optional.of(
                        describe(group.name(), "its " + Formats.count(group.count(), "instance"), needOf(group)));
            }
        }
        for (Map.Entry<String, ProcessTemplate> run : runs.entrySet()) {
            Capacity need = Capacity.neededBy(run.getValue());
            if (free.stream().allMatch(node -> node.slots(need) == 0)) {
                return Optional.of(describe(run.getKey(), "a run", need));
            }
        }
        return largestFirst.stream()
                .filter(group -> !group.template().spec().stopsFirst() && !place(needOf(group), 1))
                .findFirst()
                .map(group -> describe(group.name(), "the further instance that a rollout starts", needOf(group)));
    }

    private static Capacity needOf(Minimum group) {
        return Capacity.neededBy(group.template());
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
            return start + "no node can run images: " + IMAGES_NEED;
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
