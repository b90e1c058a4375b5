package meridian.flow;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import meridian.access.ApiToken;
import meridian.api.Request;
import meridian.cluster.ResourceId;
import meridian.component.NodeContext;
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
    FlowApi.Checked deploy(
            PipelineFile file, FlowApi.Deploy request, String owner, Set<ResourceId> pending, boolean apply)
            throws InterruptedException {
        Pipeline pipeline = file.pipeline();
        resources.cluster(request.cluster());
        // The resources of an application file are checked together, with the residencies that they will have.
        if (pending.isEmpty()) {
            resources.flows().admit(pipeline, request.cluster(), false);
        }
        Set<String> topics = validate(file, pending);
        Version version = plan(pipeline, request, owner);
        Plan plan = version.plan();
        Optional<FlowState.Deployed> before = state.find(pipeline.name());
        Refusal.unless(
                !apply || request.replay() || !isPackaged(before),
                REFUSED,
                "Pipeline \"" + pipeline.name()
                        + "\" is packaged, and its state is in Flink. Add --replay to run it here without that state.");

        Optional<Plan> kept = before.filter(each -> !request.replay()
                        && !each.pipeline().isBatch()
                        && each.deployment().goal() != Deployment.Goal.STOPPED)
                .map(each -> each.version().plan());
        // A deployment script must not start the pipelines of a trial restore.
        before.filter(_ -> !request.replay()).flatMap(state::restoreAdvice).ifPresent(advice -> {
            throw new Refusal(REFUSED, "Pipeline \"" + pipeline.name() + "\" waits for a decision. " + advice);
        });
        List<String> lost = kept.map(old -> old.stateNotIn(plan)).orElse(List.of());
        if (apply && !lost.isEmpty() && !request.discardState()) {
            throw new Refusal(
                    REFUSED,
                    "This change would lose state:\n  " + String.join("\n  ", lost)
                            + "\nAdd --discard-state to continue without it, or --replay to read the sources again.");
        }
        if (apply) {
            resources.flows().admit(pipeline, request.cluster(), true);
            save(
                    pipeline,
                    topics,
                    before,
                    version,
                    each -> kept.isPresent() && !pipeline.isBatch()
                            ? each.with(Deployment.Goal.RUNNING)
                            : each.replayed(-1));
        }
        return checked(pipeline, version, kept);
    }

    /** Saves a version that no worker runs, and writes its jar. */
    FlowApi.Checked pack(PipelineFile file, FlowApi.Packaging request, String owner) throws InterruptedException {
        Pipeline pipeline = file.pipeline();
        JobPackage jar = JobPackage.of(resources, workers, pipeline, request.to());
        Set<String> topics = validate(file, Set.of());
        Optional<FlowState.Deployed> before = state.find(pipeline.name());
        Refusal.unless(
                isPackaged(before) || before.stream().allMatch(state::isStopped),
                REFUSED,
                "Pipeline \"" + pipeline.name() + "\" has state here, which a jar cannot take over. Stop it first.");
        before.filter(_ -> isPackaged(before)).ifPresent(old -> JobPackage.requireCompatible(old.pipeline(), pipeline));
        Version version = plan(pipeline, new FlowApi.Deploy(request.text(), "", false, false), owner);
        try (PlannerQueue.Turn turn = joinQueue(owner)) {
            turn.await();
            resources.flows().admit(pipeline, PipelineFlows.PACKAGED, true);
            Deployment saved = save(
                    pipeline,
                    topics,
                    before,
                    version,
                    each -> (isPackaged(before) ? each : each.replayed(-1)).with(Deployment.Goal.PACKAGED));
            jar.write(new FlowState.Deployed(saved, version, pipeline));
        }
        return checked(
                pipeline,
                version,
                before.filter(_ -> isPackaged(before))
                        .map(each -> each.version().plan()));
    }

    private static boolean isPackaged(Optional<FlowState.Deployed> deployed) {
        return deployed.filter(each -> each.deployment().goal() == Deployment.Goal.PACKAGED)
                .isPresent();
    }

    private Version plan(Pipeline pipeline, FlowApi.Deploy request, String owner) throws InterruptedException {
        List<byte[]> jars = resources.jars(pipeline);
        Map<String, String> models = resources.models(pipeline);
        try (PlannerQueue.Turn turn = joinQueue(owner)) {
            turn.await();
            Plan plan = check(pipeline, workers.prepare(PLANNER, request.text(), jars, models));
            return nextVersion(
                    state.find(pipeline.name()).map(FlowState.Deployed::version),
                    pipeline,
                    request,
                    owner,
                    plan,
                    Resources.digests(jars),
                    models);
        }
    }

    /** The planner gets credentials only if it has schemas to read. */
    private Plan check(Pipeline pipeline, WorkerApi.Definition definition) throws InterruptedException {
        ServiceAccount account = plannerAccount();
        try {
            WorkerApi.Environment environment = pipeline.schemas().isEmpty()
                    ? WorkerApi.Environment.NONE
                    : resources.environment(
                            pipeline,
                            account.renew(Permissions.ofServiceAccount(pipeline), 0),
                            resources.addresses().own());
            return workers.call(PLANNER, WorkerApi.CHECK, new WorkerApi.CheckRequest(definition, environment), _ -> {});
        } finally {
            account.delete();
        }
    }

    private ServiceAccount plannerAccount() {
        return ServiceAccount.of(node, "preview:" + node.links().self());
    }

    /** @param kept the plan of the version whose state is continued */
    private static FlowApi.Checked checked(Pipeline pipeline, Version version, Optional<Plan> kept) {
        Plan plan = version.plan();
        return new FlowApi.Checked(
                pipeline.name(),
                version.number(),
                pipeline.isBatch(),
                Statuses.parts(pipeline, plan),
                kept.isPresent(),
                kept.map(old -> old.stateNotIn(plan)).orElse(List.of()),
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

    private Deployment save(
            Pipeline pipeline,
            Set<String> topics,
            Optional<FlowState.Deployed> deployed,
            Version version,
            UnaryOperator<Deployment> change) {
        if (deployed.isEmpty() && state.all().size() >= FlowApi.PIPELINES_MAX) {
            throw new Refusal(REFUSED, "A cluster has at most " + FlowApi.PIPELINES_MAX + " pipelines.");
        }
        resources.createPermanentTopics(pipeline, topics);
        String name = pipeline.name();
        Optional<Deployment> before = deployed.map(FlowState.Deployed::deployment);
        Deployment changed = change.apply(before.orElseGet(
                        () -> new Deployment(name, resources.randomId(), 0, Deployment.Goal.STOPPED, 0, 0, -1, 0))
                .withVersion(version.number()));
        state.update(txn -> {
            state.replace(txn, before, changed);
            state.version(name, version.number()).put(txn, version);
            state.version(name, version.number() - VERSIONS_KEPT).delete(txn);
        });
        return changed;
    }

    WorkerApi.Preview preview(PipelineFile file, FlowApi.Sample request, String user) throws InterruptedException {
        Pipeline pipeline = file.pipeline();
        Set<String> topics = validate(file, Set.of());
        resources.flows().requireReadableHere(pipeline);
        Map<String, List<String>> samples = new HashMap<>(request.samples());
        for (String name : samples.keySet()) {
            if (!pipeline.sources().containsKey(name)) {
                throw new Refusal(
                        INVALID,
                        "--sample: "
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
        ServiceAccount account = plannerAccount();
        try {
            ApiToken.Issued login = account.renew(Permissions.ofServiceAccount(pipeline), 0);
            return workers.call(
                    PLANNER,
                    WorkerApi.PREVIEW,
                    new WorkerApi.PreviewRequest(
                            workers.prepare(
                                    PLANNER, request.text(), resources.jars(pipeline), resources.models(pipeline)),
                            resources.environment(
                                    pipeline, login, resources.addresses().own()),
                            samples,
                            Math.clamp(request.records(), 1, PREVIEW_RECORDS_MAX)),
                    worker -> resources.keys().serveReads(worker::handle, pipeline, ServiceAccount.caller(login)));
        } finally {
            account.delete();
        }
    }

    /** Returns the existing topics. */
    private Set<String> validate(PipelineFile file, Set<ResourceId> pending) {
        workers.requireInstalled();
        Pipeline pipeline = file.pipeline();
        PortConfig broker = resources.topics().loginPort();
        if (!broker.listen().isLoopback()
                && broker.tls().isPresent()
                && !node.access().state().enabled()) {
            throw new Refusal(
                    REFUSED, "Workers log in to the brokers of other machines, which requires `meridian access on`.");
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
