package meridian.flow;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.access.Permission.Action;
import meridian.cluster.JsonRow;
import meridian.component.Formats;
import meridian.component.NodeContext;
import meridian.component.PendingRestore;
import meridian.component.UserApi;
import meridian.pipeline.Connection;
import meridian.pipeline.Names;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.Syntax;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;

/** Serves {@link FlowApi}: authorizes each request, and audits changes and denials. */
record FlowOperations(NodeContext node, FlowState state, Resources resources, Deployer deployer, Statuses statuses) {

    void register() {
        UserApi api = new UserApi(node, Permissions.FLOW);
        api.read(
                FlowApi.CHECK,
                (request, body) -> deployer.deploy(
                        file(request, body.text(), body.cluster()), body, request.owner(), Set.of(), false));
        api.read(
                FlowApi.PLAN,
                (request, body) -> InvalidConfigException.collect(() -> {
                    List<String> lost = deployer.deploy(
                                    file(request, body.text(), ""),
                                    new FlowApi.Deploy(body.text(), "", false, false),
                                    request.owner(),
                                    body.pending(),
                                    false)
                            .lost();
                    Refusal.unless(
                            lost.isEmpty(),
                            "the change would lose state, so stop the pipeline first: " + String.join("; ", lost));
                }));
        api.audited(
                FlowApi.RUN,
                (request, body) -> deployer.deploy(
                        file(request, body.text(), body.cluster()), body, request.owner(), Set.of(), true));
        api.audited(
                FlowApi.PREVIEW,
                (request, body) -> deployer.preview(file(request, body.text(), ""), body, request.owner()));
        api.read(FlowApi.LIST, (request, _) -> statuses.list(request.user()));
        api.read(
                FlowApi.STATUS,
                (request, name) ->
                        statuses.of(pipeline(request, name, Action.READ)).join());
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
                (request, body) -> change(request, body.name(), each -> each.replayed(body.fromMillis())));
        api.audited(FlowApi.STOP, (request, name) -> change(request, name, each -> each.with(Deployment.Goal.STOPPED)));
        api.audited(FlowApi.DELETE, this::delete);
        api.audited(FlowApi.SET_CONNECTION, this::setConnection);
        api.audited(FlowApi.DELETE_CONNECTION, this::deleteConnection);
        api.read(
                FlowApi.LIST_CONNECTIONS,
                (request, _) -> state.connections().entrySet().stream()
                        .filter(each -> Stream.of(Action.READ, Action.WRITE)
                                .anyMatch(action -> request.may(Permissions.CONNECTION, action, each.getKey())))
                        .map(each -> new FlowApi.NamedConnection(
                                each.getKey(),
                                each.getValue().toString(),
                                "",
                                each.getValue().header()))
                        .toArray(FlowApi.NamedConnection[]::new));
    }

    private static PipelineFile file(UserApi.Request request, String text, String cluster) {
        PipelineFile file = PipelineFile.parse(text);
        request.require(file.pipeline().name(), Permissions.denial(request.user(), file.pipeline(), cluster));
        return file;
    }

    private FlowState.Deployed pipeline(UserApi.Request request, String name, Action needed) {
        request.require(Permissions.FLOW, needed, name);
        return state.find(name).orElseThrow(() -> new Refusal("There is no pipeline \"" + name + "\"."));
    }

    /** A connection reaches any address, and its driver's properties can name files and classes. */
    private JsonRow<Connection> connection(UserApi.Request request, String name) {
        request.require(name, UserApi.ownerDenial(request.user(), "changing a connection"));
        return state.connection(Syntax.NAME.parser().apply(name));
    }

    private static Deployment unlessStopped(Deployment deployment) {
        if (deployment.goal() == Deployment.Goal.STOPPED) {
            throw new Refusal("The pipeline is stopped, and has no state. Start it again with `meridian flow replay`.");
        }
        return deployment;
    }

    private boolean change(UserApi.Request request, String name, UnaryOperator<Deployment> change) {
        Deployment before = pipeline(request, name, Action.ADMIN).deployment();
        Refusal.unless(!node.restore().isPending(), PendingRestore.MESSAGE);
        state.update(txn -> state.replace(txn, Optional.of(before), change.apply(before)));
        return true;
    }

    private boolean isStopped(FlowState.Deployed pipeline) {
        return state.settled(pipeline)
                .filter(each -> each.state() == PipelineState.STOPPED)
                .isPresent();
    }

    private boolean delete(UserApi.Request request, String name) {
        FlowState.Deployed pipeline = pipeline(request, name, Action.ADMIN);
        if (!isStopped(pipeline)) {
            throw new Refusal("Stop it first: meridian flow stop " + name);
        }
        resources
                .topics()
                .delete(resources.topics().list().keySet().stream()
                        .filter(topic -> topic.startsWith(Names.of(name).prefix()))
                        .toList());
        state.update(txn -> {
            if (!state.deployment(name).get(txn).equals(Optional.of(pipeline.deployment()))) {
                throw new Refusal("The pipeline was started again meanwhile.");
            }
            state.delete(txn, name);
        });
        return true;
    }

    private boolean setConnection(UserApi.Request request, FlowApi.NamedConnection body) {
        JsonRow<Connection> row = connection(request, body.name());
        state.update(txn -> row.put(txn, new Connection(URI.create(body.url()), body.secret(), body.header())));
        return true;
    }

    private boolean deleteConnection(UserApi.Request request, String name) {
        JsonRow<Connection> row = connection(request, name);
        List<String> users = state.all().stream()
                .filter(each -> !isStopped(each)
                        && Permissions.connections(each.pipeline()).anyMatch(name::equals))
                .map(FlowState.Deployed::name)
                .toList();
        if (row.get().isEmpty() || !users.isEmpty()) {
            throw new Refusal("Connection \"" + name + "\" "
                    + (users.isEmpty() ? "does not exist." : "is used by " + Formats.list(users) + "."));
        }
        state.update(row::delete);
        return true;
    }
}
