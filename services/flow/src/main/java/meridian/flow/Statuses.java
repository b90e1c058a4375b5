package meridian.flow;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.pipeline.Input;
import meridian.pipeline.Pipeline;
import meridian.pipeline.Plan;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;
import meridian.server.ApplicationText;
import meridian.server.Tasks;

/** Combines a pipeline's rows with what its node reports. */
final class Statuses {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(5);

    private final NodeContext node;
    private final FlowState state;
    private final Rpc<String, Runner.Report> reports;
    private final Rpc<String, String[]> logs;

    Statuses(NodeContext node, FlowState state, Map<String, Runner> runners) {
        Cluster cluster = node.cluster();
        this.node = node;
        this.state = state;
        this.reports = cluster.rpc(
                Rpc.Spec.bulk("flow-report", String.class, Runner.Report.class),
                name -> Optional.ofNullable(runners.get(name))
                        .flatMap(Runner::report)
                        .orElse(Runner.Report.NONE));
        this.logs = cluster.rpc(
                Rpc.Spec.bulk("flow-logs", String.class, String[].class),
                name -> Optional.ofNullable(runners.get(name))
                        .map(runner -> runner.log.lines())
                        .orElse(new String[0]));
    }

    /** Those that the user may read. */
    FlowApi.Status[] list(Authorizer user) {
        return state.all().stream()
                .filter(each -> Permissions.may(user, Permissions.FLOW, Permission.Action.READ, each.name()))
                .map(this::of)
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toArray(FlowApi.Status[]::new);
    }

    /** From all nodes that have run it since they started. */
    String[] logs(String name) {
        node.residencies().requireServable(PipelineKind.KIND.id(name));
        return logs.callAll(name, TIMEOUT).join().entrySet().stream()
                .flatMap(host ->
                        Stream.of(host.getValue()).map(line -> line.replaceFirst(" ", " " + host.getKey() + " ")))
                .sorted(Comparator.comparing(line -> Instant.parse(line.substring(0, line.indexOf(' ')))))
                .toArray(String[]::new);
    }

    /** Returns the status for a response to a client. Its errors must not be stored. */
    CompletableFuture<FlowApi.Status> of(FlowState.Deployed deployed) {
        String name = deployed.name();
        FlowState.LastError last = state.lastError(name).get().orElse(new FlowState.LastError("", 0));
        ApplicationText inRow = ApplicationText.of(last.message());
        CompletableFuture<ApplicationText> lastError = inRow.isEmpty()
                ? CompletableFuture.completedFuture(inRow)
                : load(() -> new StoredErrors(node, name).load(StoredErrors.LAST, last.message()), inRow);
        return report(deployed)
                .thenCombine(lastError, (report, error) -> status(deployed, report, error, last.millis()));
    }

    /** A status matters most during an outage, so it does not wait long for the object storage. */
    private static <T> CompletableFuture<T> load(Supplier<T> read, T fallback) {
        return Tasks.supply(read::get)
                .exceptionally(_ -> fallback)
                .completeOnTimeout(fallback, LOAD_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns the status for the autoscaler, which needs no errors. */
    CompletableFuture<FlowApi.Status> withoutLastError(FlowState.Deployed deployed) {
        return report(deployed).thenApply(report -> status(deployed, report, ApplicationText.EMPTY, 0));
    }

    private FlowApi.Status status(
            FlowState.Deployed deployed, Runner.Report report, ApplicationText lastError, long lastErrorMillis) {
        String name = deployed.name();
        Version version = deployed.version();
        Function<ApplicationText, String> show = text -> node.residencies().show(PipelineKind.KIND.id(name), text);
        long checkpoint =
                state.checkpoint(name).get().map(WorkerApi.Checkpoint::millis).orElse(0L);
        long nextRun = state.nextRun(deployed).orElse(0L);
        return new FlowApi.Status(
                name,
                deployed.deployment().id(),
                version.number(),
                version.owner(),
                deployed.pipeline().isBatch(),
                report.state(),
                show.apply(report.error()),
                state.host(name).get().orElse(""),
                version.cluster(),
                checkpoint,
                nextRun,
                show.apply(lastError),
                lastErrorMillis,
                parts(deployed.pipeline(), version.plan(), report, show));
    }

    private CompletableFuture<Runner.Report> report(FlowState.Deployed deployed) {
        Optional<String> host = state.host(deployed.name()).get();
        Optional<FlowState.Settled> settled = state.settled(deployed);
        if (settled.isPresent()) {
            FlowState.Settled row = settled.get();
            StoredErrors errors = new StoredErrors(node, deployed.name());
            return load(
                    () -> new Runner.Report(
                            0,
                            row.state(),
                            errors.load(StoredErrors.SETTLED, row.error()),
                            errors.load(row.progress())),
                    Runner.Report.withoutWorker(row.state(), row.error()));
        }
        if (host.isEmpty()) {
            return CompletableFuture.completedFuture(Runner.Report.withoutWorker(
                    PipelineState.PENDING, "Waiting for a node with a free worker; see flow.workers-max."));
        }
        PipelineState changing = deployed.deployment().goal() == Deployment.Goal.RUNNING
                ? PipelineState.STARTING
                : PipelineState.STOPPING;
        return reports.call(new NodeId(host.get()), deployed.name(), TIMEOUT)
                .thenApply(report -> report.revision() == deployed.deployment().revision()
                        ? report
                        : Runner.Report.withoutWorker(changing, ""))
                .exceptionally(_ -> Runner.Report.withoutWorker(
                        PipelineState.PENDING, "Node " + host.get() + " does not respond."));
    }

    /** Returns the parts of a pipeline that does not run. */
    static List<FlowApi.Part> parts(Pipeline pipeline, Plan plan) {
        return parts(pipeline, plan, Runner.Report.NONE, ApplicationText::toString);
    }

    private static List<FlowApi.Part> parts(
            Pipeline pipeline, Plan plan, Runner.Report report, Function<ApplicationText, String> show) {
        UnaryOperator<String> idOf = pipeline::partOf;
        List<FlowApi.Part> parts = new ArrayList<>();
        plan.tables().forEach((name, table) -> {
            Optional<Input> input = Optional.ofNullable(pipeline.inputs().get(idOf.apply(name)));
            parts.add(part(
                    idOf.apply(name),
                    input.map(Input::describe).orElse(""),
                    input.filter(_ -> pipeline.sources().containsKey(name))
                            .map(Input::guarantee)
                            .orElse(""),
                    table.inputs().stream().map(idOf).toList(),
                    table.columns(),
                    report,
                    show));
        });
        pipeline.sinks()
                .forEach((name, sink) -> parts.add(part(
                        Progress.sink(name),
                        sink.output().describe(),
                        sink.output().guarantee(),
                        List.of(idOf.apply(sink.from())),
                        Map.of(),
                        report,
                        show)));
        return parts;
    }

    private static FlowApi.Part part(
            String id,
            String description,
            String guarantee,
            List<String> inputs,
            Map<String, String> columns,
            Runner.Report report,
            Function<ApplicationText, String> show) {
        Map<String, Long> values = new TreeMap<>(report.progress().values().getOrDefault(id, Map.of()));
        values.entrySet().removeIf(each -> each.getKey().startsWith(Progress.REJECTED) && each.getValue() == 0);
        if (report.state() != PipelineState.RUNNING && report.state() != PipelineState.DEGRADED) {
            values.keySet()
                    .removeAll(Set.of(
                            Progress.RATE, Progress.LAG, Progress.BACK_PRESSURE, Progress.BUSY, Progress.STALLED));
        }
        Progress.PartError error = report.progress().errors().get(id);
        return new FlowApi.Part(
                id,
                description,
                guarantee,
                inputs,
                columns,
                values,
                error == null
                        ? null
                        : new FlowApi.PartError(show.apply(error.message()), error.millis(), error.current()));
    }
}
