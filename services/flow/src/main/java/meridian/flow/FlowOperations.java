package meridian.flow;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.access.AuditEntry;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission.Action;
import meridian.component.Formats;
import meridian.component.HttpException;
import meridian.component.NodeContext;
import meridian.component.Operations;
import meridian.pipeline.Connection;
import meridian.pipeline.Names;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.Syntax;
import meridian.server.Refusal;
import meridian.store.GroupControl;
import meridian.store.state.FeatureLevel;

/** Serves {@link FlowApi}: authorizes each request, and audits changes and denials. */
record FlowOperations(NodeContext node, FlowState state, Resources resources, Deployer deployer, Statuses statuses) {
    private interface Handler<Q, R> {
        R handle(Request request, Q body) throws InterruptedException;
    }

    void register() {
        serve(
                FlowApi.CHECK,
                false,
                (request, body) ->
                        deployer.deploy(request.file(body.text(), body.cluster()), body, request.owner(), false));
        serve(
                FlowApi.RUN,
                true,
                (request, body) ->
                        deployer.deploy(request.file(body.text(), body.cluster()), body, request.owner(), true));
        serve(FlowApi.PREVIEW, true, (request, body) -> deployer.preview(request.file(body.text(), ""), body));
        serve(FlowApi.LIST, false, (request, _) -> statuses.list(request.user));
        serve(
                FlowApi.STATUS,
                false,
                (request, name) ->
                        statuses.of(request.pipeline(name, Action.READ)).join());
        serve(
                FlowApi.LOGS,
                false,
                (request, name) ->
                        statuses.logs(request.pipeline(name, Action.READ).name()));
        serve(
                FlowApi.VERSIONS,
                false,
                (request, name) -> state
                        .versions(request.pipeline(name, Action.READ).name())
                        .stream()
                        .map(each -> new FlowApi.VersionText(each.number(), each.owner(), each.millis(), each.text()))
                        .toArray(FlowApi.VersionText[]::new));
        serve(
                FlowApi.PAUSE,
                true,
                (request, name) ->
                        change(request, name, each -> unlessStopped(each).with(Deployment.Goal.PAUSED)));
        serve(
                FlowApi.RESUME,
                true,
                (request, name) ->
                        change(request, name, each -> unlessStopped(each).with(Deployment.Goal.RUNNING)));
        serve(
                FlowApi.REPLAY,
                true,
                (request, body) -> change(request, body.name(), each -> each.replayed(body.fromMillis())));
        serve(FlowApi.STOP, true, (request, name) -> change(request, name, each -> each.with(Deployment.Goal.STOPPED)));
        serve(FlowApi.DELETE, true, this::delete);
        serve(FlowApi.SET_CONNECTION, true, this::setConnection);
        serve(FlowApi.DELETE_CONNECTION, true, this::deleteConnection);
        serve(
                FlowApi.LIST_CONNECTIONS,
                false,
                (request, _) -> state.connections().entrySet().stream()
                        .filter(each -> Stream.of(Action.READ, Action.WRITE)
                                .anyMatch(action ->
                                        Permissions.may(request.user, Permissions.CONNECTION, action, each.getKey())))
                        .map(each -> new FlowApi.NamedConnection(
                                each.getKey(),
                                each.getValue().toString(),
                                "",
                                each.getValue().header()))
                        .toArray(FlowApi.NamedConnection[]::new));
    }

    private <Q, R> void serve(FlowApi.Call<Q, R> call, boolean audited, Handler<Q, R> handler) {
        node.operations().handleForUsers(call.operation(), (client, json) -> {
            HttpException.unless(node.use(GroupControl.class).catchUp());
            if (node.use(GroupControl.class).featureLevel() < FeatureLevel.SYSTEM_STATE) {
                throw new Refusal(
                        "Not all nodes support pipelines yet: upgrade all of them, then run meridian upgrade finish.");
            }
            Request request = new Request(client, call.name());
            R response = handler.handle(request, FlowApi.JSON.convertValue(json, call.request()));
            if (audited) {
                request.audit(AuditEntry.Outcome.ALLOWED, "");
            }
            return FlowApi.JSON.valueToTree(response);
        });
    }

    private final class Request {
        final Authorizer user;
        private final Operations.Client client;
        private final String action;
        private String target = "";

        Request(Operations.Client client, String action) {
            this.user = node.access().authorizer(client.caller());
            this.client = client;
            this.action = action;
        }

        String owner() {
            return user.isOpen() ? "" : Caller.nameOf(client.caller());
        }

        PipelineFile file(String text, String cluster) {
            PipelineFile file = PipelineFile.parse(text);
            require(file.pipeline().name(), Permissions.denial(user, file.pipeline(), cluster));
            return file;
        }

        FlowState.Deployed pipeline(String name, Action needed) {
            require(name, Permissions.denial(user, List.of(Permissions.on(Permissions.FLOW, needed, name))));
            return state.find(name).orElseThrow(() -> new Refusal("There is no pipeline \"" + name + "\"."));
        }

        /** A connection reaches any address, and its driver's properties can name files and classes. */
        FlowState.Row<Connection> connection(String name) {
            require(name, user.admin().map(_ -> "Permission denied: connections are changed by root."));
            return state.connection(Syntax.NAME.parser().apply(name));
        }

        private void require(String name, Optional<String> denial) {
            target = name;
            if (denial.isPresent()) {
                audit(AuditEntry.Outcome.REFUSED, denial.get());
                throw new Refusal(denial.get());
            }
        }

        void audit(AuditEntry.Outcome outcome, String reason) {
            node.audit()
                    .record(new AuditEntry(
                            Caller.nameOf(client.caller()), client.from(), "Flow/" + action, target, outcome, reason));
        }
    }

    private static Deployment unlessStopped(Deployment deployment) {
        if (deployment.goal() == Deployment.Goal.STOPPED) {
            throw new Refusal("The pipeline is stopped, and has no state. Start it again with `meridian flow replay`.");
        }
        return deployment;
    }

    private boolean change(Request request, String name, UnaryOperator<Deployment> change) {
        Deployment before = request.pipeline(name, Action.ADMIN).deployment();
        state.update(txn -> state.replace(txn, Optional.of(before), change.apply(before)));
        return true;
    }

    private boolean isStopped(FlowState.Deployed pipeline) {
        return state.settled(pipeline)
                .filter(each -> each.state() == PipelineState.STOPPED)
                .isPresent();
    }

    private boolean delete(Request request, String name) {
        FlowState.Deployed pipeline = request.pipeline(name, Action.ADMIN);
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

    private boolean setConnection(Request request, FlowApi.NamedConnection body) {
        FlowState.Row<Connection> row = request.connection(body.name());
        state.update(txn -> row.put(txn, new Connection(URI.create(body.url()), body.secret(), body.header())));
        return true;
    }

    private boolean deleteConnection(Request request, String name) {
        FlowState.Row<Connection> row = request.connection(name);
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
