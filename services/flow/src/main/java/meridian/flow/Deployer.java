package meridian.flow;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import meridian.access.ApiToken;
import meridian.component.NodeContext;
import meridian.component.api.Request;
import meridian.pipeline.Input;
import meridian.pipeline.Names;
import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.Plan;
import meridian.pipeline.WorkerApi;
import meridian.server.PortConfig;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;

/** Checks, previews and deploys pipeline files, once the caller's permissions have been checked. */
final class Deployer {

    private static final int VERSIONS_KEPT = 30;
    private static final int PREVIEW_RECORDS_MAX = 10_000;
    /** No pipeline can have this name. */
    private static final String PLANNER = "_planner";

    private final Resources resources;
    private final Workers workers;
    private final NodeContext node;
    private final FlowState state;
    private final PlannerQueue planner = new PlannerQueue();

    Deployer(Resources resources, Workers workers) {
        this.resources = resources;
        this.workers = workers;
        this.node = resources.node();
        this.state = resources.state();
    }

    /** @param apply false for a check */
    FlowApi.Checked deploy(PipelineFile file, FlowApi.Deploy request, String owner, Set<String> pending, boolean apply)
            throws InterruptedException {
        Pipeline pipeline = file.pipeline();
        resources.cluster(request.cluster());
        Set<String> topics = validate(file, pending);
        List<byte[]> jars = resources.jars(pipeline);
        Map<String, String> models = resources.models(pipeline);
        Plan plan;
        try (PlannerQueue.Turn turn = joinQueue(owner)) {
            turn.await();
            plan = workers.call(
                    PLANNER, WorkerApi.CHECK, workers.prepare(PLANNER, request.text(), jars, models), _ -> {});
        }
        Optional<FlowState.Deployed> before = state.find(pipeline.name());
        Version version = nextVersion(
                before.map(FlowState.Deployed::version),
                pipeline,
                request,
                owner,
                plan,
                Resources.digests(jars),
                models);
        Optional<Plan> kept = before.filter(each -> !request.replay()
                        && !each.pipeline().isBatch()
                        && each.deployment().goal() != Deployment.Goal.STOPPED)
                .map(each -> each.version().plan());
        // A deployment script must not start the pipelines of a trial restore.
        before.filter(_ -> !request.replay()).flatMap(state::restoreAdvice).ifPresent(advice -> {
            throw new Refusal("Pipeline \"" + pipeline.name() + "\" waits for a decision. " + advice);
        });
        List<String> lost = kept.map(old -> old.stateNotIn(plan)).orElse(List.of());
        if (apply && !lost.isEmpty() && !request.discardState()) {
            throw new Refusal("This change would lose state:\n  " + String.join("\n  ", lost)
                    + "\nAdd --discard-state to continue without it, or --replay to read the sources again.");
        }
        if (apply) {
            if (before.isEmpty() && state.all().size() >= FlowApi.PIPELINES_MAX) {
                throw new Refusal("A cluster has at most " + FlowApi.PIPELINES_MAX + " pipelines.");
            }
            resources.createPermanentTopics(pipeline, topics);
            save(
                    pipeline.name(),
                    before.map(FlowState.Deployed::deployment),
                    version,
                    kept.isPresent() && !pipeline.isBatch());
        }
        return new FlowApi.Checked(
                pipeline.name(),
                version.number(),
                pipeline.isBatch(),
                Statuses.parts(pipeline, plan, Runner.Report.NONE),
                kept.isPresent(),
                lost,
                kept.map(plan::stateNotIn).orElse(List.of()));
    }

    /** The previous version, if nothing differs. */
    private Version nextVersion(
            Optional<Version> previous,
            Pipeline pipeline,
            FlowApi.Deploy request,
            String owner,
            Plan plan,
            List<String> jars,
            Map<String, String> models) {
        Set<String> captured = new TreeSet<>(previous.map(Version::captured).orElse(Set.of()));
        pipeline.sources().values().forEach(source -> {
            if (source.input() instanceof Input.Capture capture && capture.postgres()) {
                captured.add(capture.connection());
            }
        });
        String home = pipeline.home()
                .or(() -> previous.map(Version::home))
                .orElse(node.cluster().self().region());
        BiFunction<Integer, Long, Version> create = (number, millis) -> new Version(
                number, request.text(), owner, millis, home, request.cluster(), plan, jars, captured, models);
        return previous.filter(old -> old.equals(create.apply(old.number(), old.millis())))
                .orElseGet(() -> create.apply(
                        previous.map(Version::number).orElse(0) + 1,
                        node.environment().clock().unixMillis()));
    }

    private void save(String name, Optional<Deployment> before, Version version, boolean keepsState) {
        Deployment changed = before.orElseGet(
                        () -> new Deployment(name, resources.randomId(), 0, Deployment.Goal.STOPPED, 0, 0, -1, 0))
                .withVersion(version.number());
        state.update(txn -> {
            state.replace(txn, before, keepsState ? changed.with(Deployment.Goal.RUNNING) : changed.replayed(-1));
            state.version(name, version.number()).put(txn, version);
            state.version(name, version.number() - VERSIONS_KEPT).delete(txn);
        });
    }

    WorkerApi.Preview preview(PipelineFile file, FlowApi.Sample request, String user) throws InterruptedException {
        Pipeline pipeline = file.pipeline();
        Set<String> topics = validate(file, Set.of());
        Map<String, List<String>> samples = new HashMap<>(request.samples());
        for (String name : samples.keySet()) {
            if (!pipeline.sources().containsKey(name)) {
                throw new Refusal("--sample: "
                        + PipelineFile.unknown(
                                "source", name, pipeline.sources().keySet()));
            }
        }
        pipeline.sources().forEach((name, source) -> {
            if (source.input() instanceof Input.Webhook
                    && !topics.contains(Names.of(pipeline.name()).webhook(name))) {
                samples.putIfAbsent(name, List.of());
            }
        });
        try (PlannerQueue.Turn turn = joinQueue(user)) {
            turn.await();
            return runPreview(pipeline, request, samples);
        }
    }

    private WorkerApi.Preview runPreview(Pipeline pipeline, FlowApi.Sample request, Map<String, List<String>> samples)
            throws InterruptedException {
        ServiceAccount account =
                ServiceAccount.of(node, "preview:" + node.links().self());
        try {
            ApiToken.Issued login = account.renew(Permissions.ofServiceAccount(pipeline), 0);
            return workers.call(
                    PLANNER,
                    WorkerApi.PREVIEW,
                    new WorkerApi.PreviewRequest(
                            workers.prepare(
                                    PLANNER, request.text(), resources.jars(pipeline), resources.models(pipeline)),
                            resources.environment(pipeline, login),
                            samples,
                            Math.clamp(request.records(), 1, PREVIEW_RECORDS_MAX)),
                    worker -> worker.handle(
                            WorkerApi.READ_KEYS,
                            query -> resources.keys().read(pipeline, ServiceAccount.caller(login), query)));
        } finally {
            account.delete();
        }
    }

    /** Returns the existing topics. */
    private Set<String> validate(PipelineFile file, Set<String> pending) {
        workers.requireInstalled();
        Pipeline pipeline = file.pipeline();
        PortConfig broker = resources.topics().loginPort();
        if (!broker.listen().isLoopback()
                && broker.tls().isPresent()
                && !node.access().state().enabled()) {
            throw new Refusal("Workers log in to the brokers of other machines, which requires `meridian access on`.");
        }
        resources.buckets();
        Set<String> topics = resources.awaitTopics(pipeline, pending);
        Map<String, String> errors = resources.missing(pipeline, topics, pending);
        List<String> regions = node.cluster().members().stream()
                .map(member -> member.site().region())
                .toList();
        pipeline.home()
                .filter(home -> !regions.contains(home))
                .ifPresent(home -> errors.put("home", PipelineFile.unknown("region", home, regions)));
        if (pipeline.checkpoint().multipliedBy(4).compareTo(resources.config().transactionTimeout()) > 0) {
            errors.put("checkpoint", "must be at most a quarter of flow.transaction-timeout");
        }
        InvalidConfigException.throwIfAny(errors.entrySet().stream()
                .map(each -> file.error(each.getKey(), each.getValue()))
                .toList());
        return topics;
    }

    private PlannerQueue.Turn joinQueue(String user) {
        return planner.join(
                user, node.access().authorizer(Request.callerOf(user)).isUnlimited());
    }
}
