package meridian.run.local;

import meridian.run.ApplicationQuota;
import meridian.run.ProcessSpec;
import meridian.run.ProcessTemplate;

/**
 * What a node has for instances, or what instances need.
 *
 * @param containers whether the node has a container runtime, or the instance needs one
 */
record Capacity(int instances, long memoryBytes, long milliCpus, boolean containers) {
    /** A process without a limit reserves nothing. */
    static Capacity neededBy(ProcessTemplate template) {
        ProcessSpec.Limits limits = template.spec().limits();
        return new Capacity(
                1,
                limits.memoryBytes() == ProcessSpec.UNLIMITED ? 0 : limits.memoryBytes(),
                Math.round(limits.sandbox().cpus() * 1000),
                template.image().isPresent());
    }

    /** Returns an application's part of a node's capacity. */
    Capacity within(ApplicationQuota quota) {
        return new Capacity(quota.instancesOf(instances), quota.memoryOf(memoryBytes), milliCpus, containers);
    }

    Capacity minus(Capacity used) {
        return new Capacity(
                instances - used.instances, memoryBytes - used.memoryBytes, milliCpus - used.milliCpus, containers);
    }

    /** Returns a need that covers both. */
    Capacity max(Capacity other) {
        return new Capacity(
                1,
                Math.max(memoryBytes, other.memoryBytes),
                Math.max(milliCpus, other.milliCpus),
                containers || other.containers);
    }

    /** Returns how many instances with this need fit. */
    int slots(Capacity need) {
        long slots = Math.min(
                need.memoryBytes == 0 ? instances : memoryBytes / need.memoryBytes,
                need.milliCpus == 0 ? instances : milliCpus / need.milliCpus);
        return need.containers && !containers ? 0 : Math.clamp(slots, 0, Math.max(0, instances));
    }
}
