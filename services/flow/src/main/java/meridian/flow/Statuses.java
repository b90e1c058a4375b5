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
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.Rpc;
import meridian.pipeline.Input;
import meridian.pipeline.Pipeline;
import meridian.pipeline.Plan;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;

/** Combines a pipeline's rows with what its node reports. */
final class Statuses {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final FlowState state;
    private final Rpc<String, Runner.Report> reports;
    private final Rpc<String, String[]> logs;

    Statuses(Cluster cluster, FlowState state, Map<String, Runner> runners) {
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
        return logs.callAll(name, TIMEOUT).join().entrySet().stream()
                .flatMap(node ->
                        Stream.of(node.getValue()).map(line -> line.replaceFirst(" ", " " + node.getKey() + " ")))
                .sorted(Comparator.comparing(line -> Instant.parse(line.substring(0, line.indexOf(' ')))))
                .toArray(String[]::new);
    }

    CompletableFuture<FlowApi.Status> of(FlowState.Deployed deployed) {
        String name = deployed.name();
        Version version = deployed.version();
        Optional<String> host = state.host(name).get();
        FlowState.LastError error = state.lastError(name).get().orElse(new FlowState.LastError("", 0));
        long checkpoint =
                state.checkpoint(name).get().map(WorkerApi.Checkpoint::millis).orElse(0L);
        long nextRun = state.nextRun(deployed).orElse(0L);
        return report(deployed, host)
                .thenApply(report -> new FlowApi.Status(
                        name,
                        deployed.deployment().id(),
                        version.number(),
                        version.owner(),
                        deployed.pipeline().isBatch(),
                        report.state(),
                        report.error(),
                        host.orElse(""),
                        version.cluster(),
                        checkpoint,
                        nextRun,
                        error.message(),
                        error.millis(),
                        parts(deployed.pipeline(), version.plan(), report)));
    }

    private CompletableFuture<Runner.Report> report(FlowState.Deployed deployed, Optional<String> host) {
        Optional<FlowState.Settled> settled = state.settled(deployed);
        if (settled.isPresent() || host.isEmpty()) {
            return CompletableFuture.completedFuture(
                    settled.map(each -> new Runner.Report(0, each.state(), each.error(), each.progress()))
                            .orElse(new Runner.Report(
                                    0,
                                    PipelineState.PENDING,
                                    "Waiting for a node with a free worker; see flow.workers-max.",
                                    Progress.NONE)));
        }
        PipelineState changing = deployed.deployment().goal() == Deployment.Goal.RUNNING
                ? PipelineState.STARTING
                : PipelineState.STOPPING;
        return reports.call(new NodeId(host.get()), deployed.name(), TIMEOUT)
                .thenApply(report -> report.revision() == deployed.deployment().revision()
                        ? report
                        : new Runner.Report(0, changing, "", Progress.NONE))
                .exceptionally(_ -> new Runner.Report(
                        0, PipelineState.PENDING, "Node " + host.get() + " does not respond.", Progress.NONE));
    }

    static List<FlowApi.Part> parts(Pipeline pipeline, Plan plan, Runner.Report report) {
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
                    report));
        });
        pipeline.sinks()
                .forEach((name, sink) -> parts.add(part(
                        Progress.sink(name),
                        sink.output().describe(),
                        sink.output().guarantee(),
                        List.of(idOf.apply(sink.from())),
                        Map.of(),
                        report)));
        return parts;
    }

    private static FlowApi.Part part(
            String id,
            String description,
            String guarantee,
            List<String> inputs,
            Map<String, String> columns,
            Runner.Report report) {
        Map<String, Long> values = new TreeMap<>(report.progress().values().getOrDefault(id, Map.of()));
        values.entrySet().removeIf(each -> each.getKey().startsWith(Progress.REJECTED) && each.getValue() == 0);
        if (report.state() != PipelineState.RUNNING && report.state() != PipelineState.DEGRADED) {
            values.keySet()
                    .removeAll(Set.of(
                            Progress.RATE, Progress.LAG, Progress.BACK_PRESSURE, Progress.BUSY, Progress.STALLED));
        }
        return new FlowApi.Part(
                id,
                description,
                guarantee,
                inputs,
                columns,
                values,
                report.progress().errors().get(id));
    }
}
