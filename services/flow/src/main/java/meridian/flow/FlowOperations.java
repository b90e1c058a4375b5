package meridian.flow;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.access.Permission.Action;
import meridian.api.Change;
import meridian.api.DataFlow;
import meridian.api.Denials;
import meridian.api.EmbeddedFile;
import meridian.api.Endpoints;
import meridian.api.Item;
import meridian.api.Quota;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.base.Poll;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.component.NodeContext;
import meridian.component.PendingRestore;
import meridian.pipeline.Names;
import meridian.pipeline.PipelineFile;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;

/** Serves {@link PipelineKind} and {@link FlowApi}. */
record FlowOperations(NodeContext node, FlowState state, Resources resources, Deployer deployer, Statuses statuses)
        implements Resource<EmbeddedFile, FlowApi.Status> {
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

    void register() {
        node.api().serve(this);
        node.api().addFlows(_ -> resources.flows().all());
        Endpoints api = node.api().forUsersOf(Permissions.FLOW);
        api.read(
                FlowApi.CHECK,
                (request, body) -> deployer.deploy(
                        file(request, body.text(), body.cluster()), body, request.owner(), Set.of(), false));

        api.audited(
                FlowApi.RUN,
                (request, body) -> deployer.deploy(
                        file(request, body.text(), body.cluster()), body, request.owner(), Set.of(), true));
        api.audited(FlowApi.PACKAGE, (request, body) -> {
            PipelineFile file = PipelineFile.parse(body.text());
            request.require(
                    file.pipeline().name(), Denials.ofOwner(request.user(), "a job jar, which contains secrets,"));
            return deployer.pack(file(request, body.text(), ""), body, request.owner());
        });
        api.audited(
                FlowApi.PREVIEW,
                (request, body) -> deployer.preview(file(request, body.text(), ""), body, request.owner()));

        api.read(
                FlowApi.LOGS,
                (request, name) ->
                        statuses.logs(pipeline(request, name, Action.READ).name()));
        api.read(
                FlowApi.VERSIONS,
                (request, name) -> state
                        .versions(pipeline(request, name, Action.READ).name())
                        .stream()
                        .map(each -> new FlowApi.VersionText(each.number(), each.owner(), each.millis(), each.text()))
                        .toArray(FlowApi.VersionText[]::new));
        api.audited(
                FlowApi.PAUSE,
                (request, name) ->
                        change(request, name, each -> unlessStopped(each).with(Deployment.Goal.PAUSED)));
        api.audited(
                FlowApi.RESUME,
                (request, name) ->
                        change(request, name, each -> unlessStopped(each).with(Deployment.Goal.RUNNING)));
        api.audited(
                FlowApi.REPLAY,
                (request, body) -> change(
                        request, body.name(), each -> unlessPackaged(each).replayed(body.fromMillis())));
        api.audited(FlowApi.STOP, (request, name) -> change(request, name, each -> each.with(Deployment.Goal.STOPPED)));

        node.api().serve(new ConnectionResource(state));
    }

    @Override
    public PipelineKind kind() {
        return PipelineKind.KIND;
    }

    @Override
    public Collection<String> names() {
        return state.all().stream().map(FlowState.Deployed::name).toList();
    }

    @Override
    public Optional<EmbeddedFile> find(String name) {
        return state.find(name)
                .map(pipeline -> EmbeddedFile.parse(pipeline.version().text()));
    }

    @Override
    public FlowApi.Status status(Request request, String name) {
        return statuses.of(state.find(name).orElseThrow(() -> Refusal.notFound("pipeline", name)))
                .join();
    }

    @Override
    public List<Item<FlowApi.Status>> describe(Request request, List<String> names) {
        return Stream.of(statuses.list(request.user()))
                .filter(each -> names.contains(each.name()))
                .flatMap(each -> find(each.name()).map(file -> kind().item(each.name(), file, each)).stream())
                .toList();
    }

    @Override
    public Optional<Quota> quota() {
        return Optional.of(new Quota(
                "the limit of pipelines", FlowApi.PIPELINES_MAX, state.all().size()));
    }

    @Override
    public void check(Request request, Change<EmbeddedFile> change) {
        List<String> lost = deploy(request, change, change.declared(), false).lost();
        Refusal.unless(
                lost.isEmpty(),
                REFUSED,
                "the change would lose state, so stop the pipeline first: " + String.join("; ", lost));
    }

    @Override
    public void apply(Request request, Change<EmbeddedFile> change) {
        deploy(request, change, Set.of(), true);
    }

    @Override
    public Stream<DataFlow> flows(String name, EmbeddedFile spec, ResidencyTable table) {
        return resources
                .flows()
                .of(
                        PipelineFile.read(spec.named(name).settings()).pipeline(),
                        state.find(name).map(each -> each.version().cluster()).orElse(""));
    }

    /** An existing pipeline stays on its Flink cluster. */
    private FlowApi.Checked deploy(
            Request request, Change<EmbeddedFile> change, Set<ResourceId> pending, boolean runs) {
        EmbeddedFile wanted = change.wanted().named(change.name());
        String text = wanted.text();
        String cluster =
                change.current().isEmpty() ? "" : status(request, change.name()).cluster();
        PipelineFile file = permitted(request, PipelineFile.read(wanted.settings()), cluster);
        try {
            return Refusal.unlessStopping(() -> deployer.deploy(
                    file, new FlowApi.Deploy(text, cluster, false, false), request.owner(), pending, runs));
        } catch (InvalidConfigException e) {
            // The worker has read the stored text, whose lines are not those of the user's file.
            throw e.withoutLines();
        }
    }

    private static PipelineFile file(Request request, String text, String cluster) {
        return permitted(request, PipelineFile.parse(text), cluster);
    }

    private static PipelineFile permitted(Request request, PipelineFile file, String cluster) {
        request.require(file.pipeline().name(), Permissions.denial(request.user(), file.pipeline(), cluster));
        return file;
    }

    private FlowState.Deployed pipeline(Request request, String name, Action needed) {
        request.require(Permissions.FLOW, needed, name);
        return state.find(name).orElseThrow(() -> Refusal.notFound("pipeline", name));
    }

    private static Deployment unlessStopped(Deployment deployment) {
        if (deployment.goal() == Deployment.Goal.STOPPED) {
            throw new Refusal(
                    REFUSED, "The pipeline is stopped, and has no state. Start it again with `meridian flow replay`.");
        }
        return unlessPackaged(deployment);
    }

    private static Deployment unlessPackaged(Deployment deployment) {
        Refusal.unless(
                deployment.goal() != Deployment.Goal.PACKAGED,
                REFUSED,
                "The pipeline is packaged, so manage its job in Flink, or move it here with `meridian flow run --replay`.");
        return deployment;
    }

    private boolean change(Request request, String name, UnaryOperator<Deployment> change) {
        Deployment before = pipeline(request, name, Action.ADMIN).deployment();
        Refusal.unless(!node.restore().isPending(), REFUSED, PendingRestore.MESSAGE);
        state.update(txn -> state.replace(txn, Optional.of(before), change.apply(before)));
        return true;
    }

    @Override
    public void setSuspended(Request request, String name, boolean suspended) {
        Deployment.Goal from = suspended ? Deployment.Goal.RUNNING : Deployment.Goal.PAUSED;
        change(
                request,
                name,
                each -> each.goal() == from
                        ? each.with(suspended ? Deployment.Goal.PAUSED : Deployment.Goal.RUNNING)
                        : each);
    }

    @Override
    public void delete(Request request, String name) {
        if (!state.isStopped(pipeline(request, name, Action.ADMIN))) {
            change(request, name, each -> each.with(Deployment.Goal.STOPPED));
            Refusal.unless(
                    Poll.until(STOP_TIMEOUT, () -> state.isStopped(pipeline(request, name, Action.ADMIN))),
                    BUSY,
                    "The pipeline has not stopped yet: try again.");
        }
        FlowState.Deployed pipeline = pipeline(request, name, Action.ADMIN);
        resources
                .topics()
                .delete(resources.topics().list().keySet().stream()
                        .filter(topic -> topic.startsWith(Names.of(name).prefix()))
                        .toList());
        new StoredErrors(node, name).deleteAll();
        state.update(txn -> {
            if (!state.deployment(name).get(txn).equals(Optional.of(pipeline.deployment()))) {
                throw new Refusal(REFUSED, "The pipeline was started again meanwhile.");
            }
            state.delete(txn, name);
        });
    }
}
