package meridian.worker;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import meridian.base.Machine;
import meridian.pipeline.Progress;
import meridian.worker.connect.ConnectorTask;
import meridian.worker.connect.Report;
import meridian.worker.job.Counters;

/** Collects the counters and errors of the job and the connectors. */
final class Monitor {
    /** As long as the default heartbeat interval of an external cluster, at which its counters change. */
    private static final Duration RATE_WINDOW = Duration.ofSeconds(10);

    final Report report = new Report();

    private final Map<String, Deque<Sample>> samples = new HashMap<>();
    private final AtomicBoolean running = new AtomicBoolean();
    private Supplier<CompletableFuture<Map<String, Object>>> accumulators =
            () -> CompletableFuture.completedFuture(Map.of());
    private CompletableFuture<Map<String, Object>> requested = accumulators.get();

    private record Sample(long nanos, long records) {}

    synchronized void follow(Supplier<CompletableFuture<Map<String, Object>>> job) {
        accumulators = job;
    }

    /** Returns whether this is a change. */
    boolean setRunning() {
        return running.compareAndSet(false, true);
    }

    boolean isRunning() {
        return running.get();
    }

    synchronized void update(Map<String, Object> newest) {
        requested = CompletableFuture.completedFuture(newest);
        Counters.collect(newest, report.progress(false).values());
        report.update(ConnectorTask.reports(newest));
    }

    /** It does not wait for Flink, so the counters are those that the previous call has requested. */
    synchronized Progress progress() {
        if (requested.isDone()) {
            update(requested.exceptionally(_ -> Map.of()).join());
            requested = accumulators.get();
        }
        Progress progress = report.progress(running.get());
        progress.values()
                .forEach((part, counters) -> Optional.ofNullable(counters.get(Progress.RECORDS))
                        .ifPresent(records -> counters.put(Progress.RATE, rate(part, records))));
        return progress;
    }

    private long rate(String part, long records) {
        Deque<Sample> recent = samples.computeIfAbsent(part, _ -> new ArrayDeque<>());
        Sample now = new Sample(Machine.ticker().nanos(), records);
        recent.add(now);
        recent.removeIf(sample -> now.nanos - sample.nanos > RATE_WINDOW.toNanos());
        return Math.round(
                (records - recent.getFirst().records) * 1e9 / Math.max(1, now.nanos - recent.getFirst().nanos));
    }
}
