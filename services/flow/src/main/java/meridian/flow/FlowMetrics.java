package meridian.flow;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import meridian.pipeline.Progress;
import meridian.server.Metrics;

/** The metrics of the pipelines that run on this node. */
record FlowMetrics(Resources resources, Map<String, Runner> runners) {
    static final String INPUT_RATE = "meridian.flow.input.rate";

    private record Sample(List<String> labels, Map<String, Long> values) {}

    void bind(Webhooks webhooks, LongSupplier failing) {
        Metrics metrics = resources.node().metrics();
        metrics.observe(this::samples)
                .gauge(
                        INPUT_RATE,
                        "Records per second that the pipelines of this node read",
                        all -> all.stream()
                                .filter(each -> each.labels.getLast().startsWith(Progress.source("")))
                                .mapToLong(each -> each.values.getOrDefault(Progress.RATE, 0L))
                                .sum())
                .gauge(
                        "meridian.flow.failing",
                        "Pipelines that are degraded, restarting, failed or without a node",
                        _ -> (double) failing.getAsLong())
                .counter(
                        "meridian.flow.webhook.records",
                        "Records that webhooks have accepted",
                        _ -> webhooks.accepted.doubleValue())
                .counter(
                        "meridian.flow.webhook.throttled",
                        "Webhook requests that got status 429",
                        _ -> webhooks.throttled.doubleValue());
        gauge("rate", "Records per second of a source or a sink", Progress.RATE, 1);
        gauge("lag", "Records that wait for a source or a sink", Progress.LAG, 1);
        gauge("watermark_seconds", "The watermark of a source, in Unix time", Progress.WATERMARK, 1e-3);
        gauge(
                "back_pressure_ratio",
                "The share of time for which a source is back-pressured",
                Progress.BACK_PRESSURE,
                1e-2);
        gauge("rejected_records", "Records that were rejected since the pipeline began", Progress.REJECTED, 1);
        gauge("late_records", "Records that were behind the watermark since the pipeline began", Progress.LATE, 1);
        metrics.gauges(
                "meridian_flow_checkpoint_age_seconds",
                "Time since the last checkpoint of a pipeline",
                "pipeline",
                () -> {
                    Map<String, Double> ages = new HashMap<>();
                    forEachRunning((deployed, _) -> resources
                            .state()
                            .checkpoint(deployed.name())
                            .get()
                            .ifPresent(last -> ages.put(
                                    label(deployed),
                                    (resources.node().environment().clock().unixMillis() - last.millis()) / 1e3)));
                    return ages;
                });
    }

    /** The sum of the values whose names have this prefix. */
    private void gauge(String name, String help, String prefix, double scale) {
        resources.node().metrics().gauges("meridian_flow_" + name, help, List.of("pipeline", "part"), () -> {
            Map<List<String>, Double> series = new HashMap<>();
            samples()
                    .forEach(sample -> sample.values.forEach((key, value) -> {
                        if (key.startsWith(prefix)) {
                            series.merge(sample.labels, value * scale, Double::sum);
                        }
                    }));
            return series;
        });
    }

    private List<Sample> samples() {
        List<Sample> samples = new ArrayList<>();
        forEachRunning((deployed, report) -> {
            List<String> parts = Stream.concat(
                            deployed.pipeline().sources().keySet().stream().map(Progress::source),
                            deployed.pipeline().sinks().keySet().stream().map(Progress::sink))
                    .toList();
            if (report.state() != PipelineState.RESTARTING) {
                report.progress()
                        .values()
                        .forEach((part, values) -> samples.add(new Sample(
                                List.of(
                                        label(deployed),
                                        hidesNames() ? part.replaceFirst("\\..*", "." + parts.indexOf(part)) : part),
                                values)));
            }
        });
        return samples;
    }

    private void forEachRunning(BiConsumer<FlowState.Deployed, Runner.Report> action) {
        runners.forEach((name, runner) -> runner.report()
                .ifPresent(
                        report -> resources.state().find(name).ifPresent(deployed -> action.accept(deployed, report))));
    }

    private boolean hidesNames() {
        return !resources.config().publicNames()
                && resources.node().access().state().enabled();
    }

    private String label(FlowState.Deployed deployed) {
        return hidesNames() ? deployed.deployment().id() : deployed.name();
    }
}
