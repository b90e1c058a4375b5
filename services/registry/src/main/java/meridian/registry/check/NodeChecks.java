package meridian.registry.check;

import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import meridian.access.Caller;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.cluster.ClusterMember;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.net.LinkStatus;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.CheckDefinition;
import meridian.registry.catalog.Keyspace;
import meridian.registry.replica.Replica;
import meridian.registry.replica.Writer;
import meridian.registry.write.Command;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** Connects the {@link CheckRunner} to a real node. Its thread starts with the first check. */
public final class NodeChecks implements CheckEnvironment, AutoCloseable {
    private static final Rpc.Spec<Check, Observation> OBSERVE =
            Rpc.Spec.bulk("registry-observe", Check.class, Observation.class);
    private static final Rpc.Spec<TtlQuery, Long> REMAINING_TTL =
            Rpc.Spec.bulk("registry-ttl", TtlQuery.class, Long.class);

    private final NodeContext node;
    private final Replica replica;
    private final Writer writer;
    private final Prober prober;
    private final ProbePermits permits;
    private final CheckRunner runner;
    private final Rpc<Check, Observation> observe;
    private final Rpc<TtlQuery, Long> remainingTtl;
    private final Counter executed;
    private final Counter skipped;
    private final ExecutorService probes = Executors.newThreadPerTaskExecutor(Tasks.virtualThreads("registry-probe"));
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1, Tasks.threads("registry-checks"), new ThreadPoolExecutor.DiscardPolicy());
    private volatile @Nullable Long lastSkipped;

    public NodeChecks(CheckConfig config, NodeContext node, Replica replica, Writer writer) {
        this.node = node;
        this.replica = replica;
        this.writer = writer;
        this.prober = new Prober(
                config, node.environment().ticker(), node.sandboxes(), node.privateNetwork(), replica::catalog);
        this.permits = new ProbePermits(config.concurrentMax());
        this.executed = counter(node, "executed");
        this.skipped = counter(node, "skipped");
        this.runner = new CheckRunner(this);
        this.observe =
                node.cluster().rpc(OBSERVE, check -> runner.observe(check).join());
        this.remainingTtl = node.cluster()
                .rpc(REMAINING_TTL, query -> runner.remainingTtl(query).join());
    }

    private static Counter counter(NodeContext node, String result) {
        return Counter.builder("meridian.registry.probes")
                .description("Probes of health checks by this node")
                .tag("result", result)
                .register(node.metrics().registry());
    }

    public void start() {
        replica.onChange(change -> {
            if (change.reloaded()) {
                runner.reload();
            } else if (!change.checks().isEmpty()) {
                runner.changed(change.checks());
            }
        });
        runner.reload();
        node.watchdog().watch("registry", "checks", thread);
    }

    public CheckRunner runner() {
        return runner;
    }

    /** Whether it has skipped a probe within the last minute. */
    public boolean isOverloaded() {
        Long last = lastSkipped;
        return last != null && ticker().since(last).toMinutes() < 1;
    }

    @Override
    public NodeId self() {
        return node.links().self();
    }

    @Override
    public Ticker ticker() {
        return node.environment().ticker();
    }

    @Override
    public Catalog catalog() {
        return replica.catalog();
    }

    @Override
    public List<ClusterMember> members() {
        return node.cluster().members().stream()
                .filter(member -> !node.cluster().isDead(member.node()))
                .toList();
    }

    @Override
    public boolean isLeader() {
        return node.store().group().leader().equals(Optional.of(self()));
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public CompletableFuture<Observation> probe(Check check) {
        if (isCutOff(check.ref().node().datacenter())) {
            return CompletableFuture.completedFuture(
                    Observation.unreachable("The region is cut off by meridian region cut"));
        }
        String service = catalog()
                .instance(check.instance())
                .map(each -> Keyspace.fold(each.row().service()))
                .orElse("");
        if (!permits.tryAcquire(service)) {
            skipped.increment();
            lastSkipped = ticker().nanos();
            return CompletableFuture.completedFuture(Observation.NONE);
        }
        executed.increment();
        CheckDefinition definition = check.definition();
        CompletableFuture<Observation> result = Tasks.supply(() -> prober.probe(definition), probes);
        result.whenComplete((_, _) -> permits.release(service));
        // Resolving a host name has no timeout of its own.
        return result.copy()
                .completeOnTimeout(Prober.timedOut(definition), definition.timeoutMillis(), TimeUnit.MILLISECONDS);
    }

    /** A simulated partition from all nodes of a region applies to its instances too. */
    private boolean isCutOff(String region) {
        Set<NodeId> cut = node.links().links().stream()
                .filter(link -> link.shape().cut())
                .map(LinkStatus::peer)
                .collect(Collectors.toSet());
        Set<NodeId> ofRegion = cut.isEmpty()
                ? Set.of()
                : node.cluster().nodes(member -> member.site().region().equals(region));
        return !ofRegion.isEmpty() && cut.containsAll(ofRegion);
    }

    @Override
    public CompletableFuture<Observation> observe(NodeId observer, Check check, Duration timeout) {
        return observe.call(observer, check, timeout);
    }

    @Override
    public CompletableFuture<Long> remainingTtl(NodeId via, TtlQuery query, Duration timeout) {
        return remainingTtl.call(via, query, timeout);
    }

    @Override
    public CompletableFuture<?> write(Command command) {
        return writer.write(Caller.NODE, List.of(command));
    }

    @Override
    public void close() {
        thread.shutdownNow();
        probes.shutdownNow();
    }
}
