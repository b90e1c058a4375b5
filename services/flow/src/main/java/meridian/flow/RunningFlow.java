package meridian.flow;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.cluster.ResourceId;
import meridian.component.BackupSource;
import meridian.component.Buckets;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Pipelines;
import meridian.component.Problem;
import meridian.component.ResourceImpact;
import meridian.component.RestoreFilter;
import meridian.component.RunningComponent;
import meridian.component.Startup;
import meridian.component.Topics;
import meridian.pipeline.Connections;
import meridian.pipeline.WorkerApi;
import meridian.pipeline.WorkerPackage;
import meridian.server.HttpServer;
import org.jspecify.annotations.Nullable;

/** Wires up the pipelines on one node, and has a {@link Runner} for each that is or was assigned to it. */
final class RunningFlow implements RunningComponent {
    private static final Duration ACTIVE_INTERVAL = Duration.ofSeconds(1);
    private static final int CONNECTIONS_MAX = 2_000;
    private static final int BUFFER_BYTES = 32 << 20;

    private final FlowConfig config;
    private final NodeContext node;
    private final FlowState state;
    private final Resources resources;
    private final Workers workers;
    private final Statuses statuses;
    private final Scheduler scheduler;
    private final Map<String, Runner> runners = new ConcurrentHashMap<>();
    private final Optional<HttpServer> server;
    private final List<Job> jobs = new CopyOnWriteArrayList<>();
    private final List<Runnable> unwatch;
    private volatile boolean used;
    /** Failed and unassigned pipelines. Only the leader counts them. */
    private volatile long orphans;

    /** Those of them that wait for a command after a restore. */
    private volatile long restored;

    record Details(@Nullable String listen, long pipelines) {}

    RunningFlow(FlowConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        this.state = new FlowState(node.state());
        this.resources = new Resources(node, config, state, new KeyAccess(node), new NodeAddresses(node, config));
        this.workers = new Workers(node, config);
        this.statuses = new Statuses(node, state, runners);
        node.services().offer(WorkerPackage.class, workers.installation());
        node.services().offer(Connections.class, state::connections);
        node.services().offer(Pipelines.class, new Rescaler(state, statuses));
        node.services().offer(RestoreFilter.class, new PipelineRestore(resources));
        Webhooks webhooks = new Webhooks(resources);
        TaskEndpoint tasks = new TaskEndpoint(resources);
        this.server = config.startup() == Startup.NEVER
                ? Optional.empty()
                : Optional.of(new HttpServer(
                        node.listeners().bind(config.port(), CONNECTIONS_MAX),
                        WorkerApi.TASK_REQUEST_BYTES_MAX,
                        BUFFER_BYTES,
                        (request, authenticated) -> (request.path().startsWith(WorkerApi.TASK_PATH) ? tasks : webhooks)
                                .handle(request, authenticated)));
        new FlowOperations(node, state, resources, new Deployer(resources, workers), statuses).register();
        new FlowMetrics(resources, runners).bind(webhooks, this::failing);
        this.scheduler = new Scheduler(node, state, this::capacity);
        jobs.add(node.jobs().every("runners", ACTIVE_INTERVAL, this::reconcile));
        jobs.add(node.jobs().onLeader("schedule", ACTIVE_INTERVAL, _ -> scheduler.run()));
        this.unwatch = Stream.of(FlowState.PIPELINES, FlowState.HOSTS)
                .map(prefix -> node.state().watch(prefix, this::changed))
                .toList();
    }

    private void changed() {
        used = !state.all().isEmpty();
        jobs.forEach(job -> job.setInterval(used ? ACTIVE_INTERVAL : Jobs.UNTIL_TRIGGERED));
        jobs.forEach(Job::trigger);
        runners.values().forEach(Runner::trigger);
    }

    private int capacity() {
        boolean able = server.isPresent()
                && workers.installation().isInstalled()
                && node.services().find(Buckets.class).isPresent()
                && node.services().find(Topics.class).filter(Topics::start).isPresent();
        return able ? config.workersMax() : 0;
    }

    private void reconcile() {
        List<FlowState.Deployed> all = state.all();
        for (String name : List.copyOf(runners.keySet())) {
            if (state.deployment(name).get().isEmpty()) {
                Objects.requireNonNull(runners.remove(name)).close();
            }
        }
        all.stream()
                .filter(each -> isOn(each, node.links().self()))
                .forEach(each -> runners.computeIfAbsent(each.name(), name -> new Runner(name, resources, workers)));
        Set<NodeId> alive = node.cluster().nodes(ClusterMember::isAlive);
        boolean leads =
                node.store().group().leader().equals(Optional.of(node.links().self()));
        restored = all.stream()
                .filter(each -> leads && state.restoreAdvice(each).isPresent())
                .count();
        orphans = !leads
                ? 0
                : all.stream()
                        .filter(each -> state.settled(each)
                                .map(end -> !end.error().isEmpty())
                                .orElseGet(() -> alive.stream().noneMatch(member -> isOn(each, member))))
                        .count();
    }

    private boolean isOn(FlowState.Deployed pipeline, NodeId member) {
        return state.settled(pipeline).isEmpty()
                && state.host(pipeline.name()).get().equals(Optional.of(member.name()));
    }

    private Stream<Runner.Report> reports() {
        return runners.values().stream().flatMap(runner -> runner.report().stream());
    }

    private long failing() {
        return orphans + reports().filter(report -> report.state().isFailing()).count();
    }

    /** A failing pipeline is a problem but not a state: one user's mistake must not block a rolling restart. */
    @Override
    public Optional<ComponentStatus> status() {
        long running = reports().count();
        Set<NodeId> down = node.cluster().nodes(member -> !member.isAlive());
        ComponentStatus.State now = server.isEmpty()
                ? ComponentStatus.State.DISABLED
                : used && !down.isEmpty()
                        ? ComponentStatus.State.DEGRADED
                        : used || config.startup() == Startup.ALWAYS
                                ? ComponentStatus.State.READY
                                : ComponentStatus.State.IDLE;
        String summary = server.map(each -> each.address() + ": runs " + Formats.count(running, "pipeline")
                        + (now == ComponentStatus.State.DEGRADED ? "; unreachable: " + down : ""))
                .orElse("");
        ComponentStatus status = new ComponentStatus(now, summary)
                .withDetails(new Details(
                        server.map(each -> each.address().toString()).orElse(null), running));
        if (restored > 0) {
            status = status.with(Problem.warning(
                            "Not started since the restore: " + Formats.count(restored, "pipeline"),
                            "A restored pipeline waits for a command.")
                    .with("meridian flow list", "Shows how each one can continue."));
        }
        long failing = Math.max(0, failing() - restored);
        return Optional.of(
                failing == 0
                        ? status
                        : status.with(Problem.warning(
                                        node.links().self() + " reports " + Formats.count(failing, "failing pipeline"),
                                        "Results are delayed until the cause is removed.")
                                .with("meridian flow list", "Shows each pipeline's state and error.")));
    }

    @Override
    public Optional<BackupSource> backupSource() {
        return Optional.of(new PipelineSource(resources));
    }

    @Override
    public List<String> pendingHandover(NodeId member) {
        return !member.equals(node.links().self())
                ? List.of()
                : state.all().stream()
                        .filter(each -> isOn(each, member))
                        .map(each -> "pipeline " + each.name() + " waits for a node with a free worker")
                        .toList();
    }

    @Override
    public List<ResourceImpact> regionImpact() throws InterruptedException, ExecutionException {
        return PipelineImpact.survey(state, scheduler);
    }

    @Override
    public void close() {
        unwatch.forEach(Runnable::run);
        server.ifPresent(HttpServer::close);
        runners.values().forEach(Runner::close);
    }

    @Override
    public Collection<ResourceId> storedResources() {
        return state.all().stream()
                .map(FlowState.Deployed::name)
                .filter(workers::hasFiles)
                .map(PipelineKind.KIND::id)
                .toList();
    }
}
