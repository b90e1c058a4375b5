package meridian.run.local;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import meridian.run.ApplicationQuota;
import meridian.run.Quotas;
import meridian.server.sandbox.SharedLimit;

/** Has the limits that the processes of each application share on this node. */
final class SharedLimits {
    private final Quotas quotas;
    private final Supplier<Capacity> capacity;
    private final Map<String, Limits> limits = new ConcurrentHashMap<>();

    record Limits(SharedLimit memory, SharedLimit temporaryFiles) {}

    /** @param capacity of this node */
    SharedLimits(Quotas quotas, Supplier<Capacity> capacity) {
        this.quotas = quotas;
        this.capacity = capacity;
    }

    /** Returns an application's limits, with the values of its current quota. */
    Limits limitsOf(String application) {
        ApplicationQuota quota = quotas.of(application);
        Limits own = limits.computeIfAbsent(
                application,
                _ -> new Limits(new SharedLimit("quota.memory", 0), new SharedLimit("quota.temporary-files", 0)));
        own.memory.setMax(capacity.get().within(quota).memoryBytes());
        own.temporaryFiles.setMax(quota.temporaryBytes());
        return own;
    }

    /** Applies changed quotas to the processes of these applications, and forgets the others. */
    void refresh(Set<String> running) {
        limits.keySet().retainAll(running);
        running.forEach(this::limitsOf);
    }
}
