package meridian.node;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import meridian.access.AuditTrail;
import meridian.api.Api;
import meridian.base.Clock;
import meridian.base.Encryption;
import meridian.base.Environment;
import meridian.cluster.Cluster;
import meridian.cluster.Jobs;
import meridian.cluster.SystemState;
import meridian.component.ComponentServices;
import meridian.component.ComponentStatus;
import meridian.component.DiskAlarm;
import meridian.component.Listeners;
import meridian.component.NodeContext;
import meridian.component.NodeLocality;
import meridian.component.NodeReport;
import meridian.component.NodeSettings;
import meridian.component.PendingRestore;
import meridian.component.Problem;
import meridian.component.Quarantine;
import meridian.component.RunningComponent;
import meridian.net.NettyTransport;
import meridian.server.EventLoops;
import meridian.server.Metrics;
import meridian.server.Watchdog;
import meridian.server.sandbox.Sandboxes;
import meridian.store.GroupControl;

/** The {@link NodeContext} of one component. Only its name, jobs and listeners are its own. */
record ComponentContext(
        String name,
        Jobs jobs,
        Listeners listeners,
        NodeLocality locality,
        NodeSettings settings,
        Path folder,
        Environment machine,
        EventLoops loops,
        NettyTransport links,
        Metrics metrics,
        Watchdog watchdog,
        DiskAlarm diskAlarm,
        Encryption encryption,
        Sandboxes sandboxes,
        PendingRestore restore,
        ComponentServices services,
        BiConsumer<String, Throwable> fatal,
        CompletableFuture<Replicated> replicated)
        implements NodeContext {
    /** The parts of a node that need its store. */
    record Replicated(
            Cluster cluster, GroupControl group, Api api, AuditTrail audit, NodeReport report, Quarantine quarantine) {}

    private Replicated opened() {
        return Objects.requireNonNull(replicated.getNow(null), "the store is not open yet");
    }

    @Override
    public boolean isStoreOpen() {
        return replicated.isDone();
    }

    @Override
    public Cluster cluster() {
        return opened().cluster;
    }

    @Override
    public GroupControl group() {
        return opened().group;
    }

    @Override
    public Api api() {
        return opened().api;
    }

    @Override
    public AuditTrail audit() {
        return opened().audit;
    }

    @Override
    public NodeReport report() {
        return opened().report;
    }

    @Override
    public Quarantine quarantine() {
        return opened().quarantine;
    }

    @Override
    public SystemState state() {
        return new SystemState(group(), name);
    }

    @Override
    public Environment environment() {
        return services.find(Clock.class).map(machine::with).orElse(machine);
    }

    @Override
    public void fail(String what, Throwable failure) {
        fatal.accept(what, failure);
    }

    /** Combines the component's own status with the state of its threads, jobs and ports. */
    Optional<ComponentStatus> statusOf(RunningComponent running) {
        String stuck = watchdog.errors().get(name);
        if (stuck != null) {
            // The component is not called, since it might block.
            return Optional.of(new ComponentStatus(ComponentStatus.State.FAILED, stuck));
        }
        Optional<ComponentStatus> own = running.status().map(this::withJobErrors);
        return listeners
                .bindError()
                .map(error -> own.orElseGet(() -> new ComponentStatus(ComponentStatus.State.FAILED, error))
                        .failed(error))
                .or(() -> own);
    }

    private ComponentStatus withJobErrors(ComponentStatus own) {
        ComponentStatus status = own;
        for (Map.Entry<String, String> error : jobs.errors().entrySet()) {
            status = status.with(Problem.warning(
                    "The job " + error.getKey() + " of " + name + " fails on " + links.self(), error.getValue()));
        }
        return status;
    }
}
