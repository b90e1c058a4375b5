package meridian.autoscale.process;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import meridian.autoscale.spec.ApplicationQuota;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.server.sandbox.SharedLimit;

/** Stores the quotas of applications, and has the limits that the processes of each share on this node. */
public final class Quotas {
    static final String PREFIX = "quotas/";

    private final SystemState state;
    private final Supplier<Capacity> capacity;
    private final Map<String, Limits> limits = new ConcurrentHashMap<>();

    record Limits(SharedLimit memory, SharedLimit temporaryFiles) {}

    /** @param capacity of this node */
    Quotas(SystemState state, Supplier<Capacity> capacity) {
        this.state = state;
        this.capacity = capacity;
    }

    public JsonRow<ApplicationQuota> row(String application) {
        return new JsonRow<>(state, PREFIX + application, ApplicationQuota.class);
    }

    public void set(String application, ApplicationQuota quota) {
        state.update(txn -> row(application).put(txn, quota));
    }

    public void delete(String application) {
        state.update(row(application)::delete);
    }

    public ApplicationQuota of(String application) {
        return row(application).get().orElse(ApplicationQuota.DEFAULT);
    }

    /** Returns an application's limits, with the values of its current quota. */
    Limits limitsOf(String application) {
        ApplicationQuota quota = of(application);
        Limits own = limits.computeIfAbsent(
                application,
                _ -> new Limits(new SharedLimit("quota.memory", 0), new SharedLimit("quota.temporary-files", 0)));
        own.memory.setMax(quota.of(capacity.get()).memoryBytes());
        own.temporaryFiles.setMax(quota.temporaryBytes());
        return own;
    }

    /** Applies changed quotas to the processes of these applications, and forgets the others. */
    void refresh(Set<String> running) {
        limits.keySet().retainAll(running);
        running.forEach(this::limitsOf);
    }
}
