package meridian.telemetry.store;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import meridian.component.NodeContext;
import meridian.telemetry.spec.TelemetryConfig;
import meridian.telemetry.spec.Tenants;

/** Runs the merges on each node, and the retention on the leader. Its jobs begin when the cluster has stored its first telemetry. */
public final class Maintenance implements AutoCloseable {
    /** Copies of deleted parts stay on a node for at most this long. */
    private static final Duration EVICTION_INTERVAL = Duration.ofMinutes(15);

    private final NodeContext node;
    private final TelemetryConfig config;
    private final Tenants tenants;
    private final PartStore parts;
    private final AtomicBoolean started = new AtomicBoolean();
    private final Runnable unwatch;

    /** Has each application's size at the last pass, up to its quota. */
    private final Map<String, Long> sizes = new ConcurrentHashMap<>();

    public Maintenance(
            NodeContext node,
            TelemetryConfig config,
            Tenants tenants,
            PartStore parts,
            PartWriter writer,
            WorkerProcess worker) {
        this.node = node;
        this.config = config;
        this.tenants = tenants;
        this.parts = parts;
        Duration interval = config.flushInterval().multipliedBy(PartPlans.FAN_IN);
        this.unwatch = node.state().watch(PartStore.USED, () -> {
            if (!parts.applications().isEmpty() && started.compareAndSet(false, true)) {
                node.jobs().every("merge", interval, () -> {
                    writer.mergeChanged();
                    worker.stopIfIdle();
                });
                node.jobs().every("evict", EVICTION_INTERVAL, parts::evictCopies);
                tenants.onChange(node.jobs().onLeader("retention", interval.multipliedBy(2), _ -> expire())::trigger);
            }
        });
    }

    private void expire() {
        Set<String> applications = parts.applications();
        if (applications.isEmpty() || node.restore().isPending()) {
            return;
        }
        tenants.catchUp();
        sizes.keySet().retainAll(applications);
        applications.forEach(this::expire);
    }

    private void expire(String application) {
        List<Part> listed = parts.list(application, Part.prefix(application));
        if (!tenants.exists(application)) {
            parts.delete(listed);
            // A node may have been writing a part, which the next pass finds.
            if (listed.isEmpty()) {
                parts.forget(application);
            }
            return;
        }
        List<Part> active = parts.activeOf(listed);
        // Covered parts go first, or they would become active again.
        parts.delete(listed.stream()
                .filter(Predicate.not(Set.copyOf(active)::contains))
                .toList());
        long quota = tenants.quota(application);
        sizes.put(application, Math.min(quota, Part.bytesOf(active)));
        parts.delete(PartPlans.expired(
                active,
                node.environment().clock().unixMillis() - tenants.retentionMillis(application),
                Math.min(quota, PartPlans.fairShare(sizes.values(), config.sizeMax()))));
    }

    @Override
    public void close() {
        unwatch.run();
    }
}
