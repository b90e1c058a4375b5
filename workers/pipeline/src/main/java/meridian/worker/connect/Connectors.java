package meridian.worker.connect;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import meridian.base.Backoff;
import meridian.base.Machine;
import meridian.pipeline.Input;
import meridian.pipeline.Names;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.Progress;
import meridian.pipeline.Sink;
import meridian.pipeline.Source;
import meridian.pipeline.WorkerApi;
import meridian.worker.common.KafkaClients;
import meridian.worker.common.NodeClient;
import meridian.worker.common.PipelineException;
import meridian.worker.storage.Horizon;
import org.apache.flink.util.function.ThrowingRunnable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a thread for each staged source and sink, and retries it after a failure. On an external cluster, {@link ConnectorTask} hosts it. */
public final class Connectors implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(20);
    private static final Logger LOG = LoggerFactory.getLogger(Connectors.class);
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(15), Machine.randomness());

    private final Pipeline pipeline;
    private final WorkerApi.Launch launch;
    private final Names names;
    private final KafkaClients kafka;
    private final NodeClient node;
    private final Report report;
    private final Consumer<Throwable> onFatal;
    private final List<CompletableFuture<?>> deliveries = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean finishing;
    private volatile boolean closed;

    /** One of several parallel tasks, among which the sources and the partitions of each sink are divided by their numbers. */
    public record Share(int index, int count) {
        public static final Share ALL = new Share(0, 1);

        boolean has(int number) {
            return number % count == index;
        }
    }

    public Connectors(
            Pipeline pipeline, WorkerApi.Launch launch, NodeClient node, Report report, Consumer<Throwable> onFatal) {
        this.pipeline = pipeline;
        this.launch = launch;
        this.names = new Names(pipeline.name(), launch.attempt().epoch());
        this.kafka = new KafkaClients(launch.environment().kafka());
        this.node = node;
        this.report = report;
        this.onFatal = onFatal;
    }

    /**
     * Starts the sources. The result completes when the job can start.
     *
     * @param forJob false to start only what the job waits for
     */
    public CompletableFuture<?> startSources(Share share, boolean forJob) {
        List<CompletableFuture<?>> awaited = new ArrayList<>();
        // The staged ones come first, so that they are divided evenly.
        List<String> order = pipeline.sources().keySet().stream()
                .sorted(Comparator.comparing(name -> !(pipeline.source(name).input() instanceof Input.Staged)))
                .toList();
        pipeline.sources().forEach((name, source) -> {
            if (!share.has(order.indexOf(name)) || !(forJob || isAwaited(pipeline, source))) {
                return;
            }
            SourceWatch watch =
                    new SourceWatch(Progress.source(name), source, Horizon.object(launch.attempt(), name), report);
            if (forJob && source.time().isPresent() && !source.isBounded()) {
                watch.loops(names.topic(name, source.input()), names.group(name), pipeline.checkpoint(), kafka)
                        .forEach(loop -> start("watch " + name, loop));
            }
            if (source.input() instanceof Input.Staged input) {
                awaited.add(extract(name, source, input, watch));
            }
        });
        return CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new));
    }

    /** Starts the sinks, unless they run. */
    public void startSinks(Share share) {
        if (!deliveries.isEmpty()) {
            return;
        }
        pipeline.sinks().forEach((name, sink) -> {
            if (sink.output() instanceof Output.Staged output) {
                Delivery delivery = new Delivery(
                        Progress.sink(name), names.staging(name, output), names.rejects(), kafka, node, report);
                deliveries.add(retry(Progress.sink(name), () -> false, () -> {
                    try (Target target = open(name, sink, output)) {
                        delivery.run(target, share, () -> finishing);
                    }
                }));
            }
        });
    }

    static boolean isAwaited(Pipeline pipeline, Source source) {
        return source.input() instanceof Input.Staged && (source.isBounded() || sharesWatermark(pipeline, source));
    }

    /** A failed source holds back the others, whose rows then accumulate in the state. So a job with several event times runs only while all of those sources do. */
    private static boolean sharesWatermark(Pipeline pipeline, Source source) {
        return source.time().isPresent()
                && pipeline.sources().values().stream()
                                .filter(each -> each.time().isPresent())
                                .count()
                        > 1;
    }

    private String slot(String name, Input.Staged input) {
        return ReplicationSlot.name(launch.attempt().pipelineId(), names.staging(name, input));
    }

    private CompletableFuture<?> extract(String name, Source source, Input.Staged input, SourceWatch watch) {
        String part = Progress.source(name);
        String topic = names.staging(name, input);
        boolean sharesWatermark = sharesWatermark(pipeline, source);
        CompletableFuture<Boolean> connected = new CompletableFuture<>();
        CompletableFuture<?> done = retry(part, () -> sharesWatermark && connected.isDone(), () -> {
            node.checkFence();
            try (StagingTopic staging =
                    new StagingTopic(kafka, topic, launch.attempt(), watch::extractorCaughtUp, () -> {
                        report.recovered(part);
                        connected.complete(true);
                    })) {
                staging.recover(launch.marks());
                if (!source.isBounded() || staging.position().isEmpty()) {
                    Extractor.of(name, source, input, launch.environment(), node, slot(name, input))
                            .run(staging);
                }
            }
        });
        return source.isBounded() ? done : sharesWatermark ? connected : CompletableFuture.completedFuture(true);
    }

    private Target open(String name, Sink sink, Output.Staged output) throws SQLException {
        return switch (output) {
            case Output.Jdbc jdbc ->
                TableTarget.open(
                        launch.environment().connection(jdbc.connection()),
                        jdbc.table(),
                        sink.key(),
                        Objects.requireNonNull(launch.plan().tables().get(sink.from()))
                                .columns(),
                        node);
            case Output.Keys _ -> new KeyTarget(name, '/', node);
            case Output.Cache _ -> new KeyTarget(name, ':', node);
        };
    }

    private CompletableFuture<?> retry(String part, BooleanSupplier isFatal, ThrowingRunnable<Exception> work) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        start(part, () -> {
            for (int failures = 1; !done.isDone() && !closed; failures++) {
                try {
                    work.run();
                    report.recovered(part);
                    done.complete(true);
                } catch (Exception e) {
                    if (closed) {
                        return;
                    }
                    report.failed(part, PipelineException.describe(e));
                    if (PipelineException.isPermanent(e) || isFatal.getAsBoolean()) {
                        throw new CompletionException(e);
                    }
                    Duration pause = BACKOFF.pause(failures);
                    LOG.warn("{} failed; retrying in {} ms: {}", part, pause.toMillis(), PipelineException.describe(e));
                    LockSupport.parkNanos(pause.toNanos());
                }
            }
        });
        return done;
    }

    private void start(String name, Runnable work) {
        threads.add(Thread.ofPlatform()
                .name(name)
                .daemon()
                .uncaughtExceptionHandler((_, e) -> onFatal.accept(new PipelineException(name, e)))
                .start(work));
    }

    /** Completes when all rows of the finished job have been delivered. */
    public CompletableFuture<?> finishDeliveries(Share share) {
        startSinks(share);
        finishing = true;
        return CompletableFuture.allOf(deliveries.toArray(CompletableFuture<?>[]::new));
    }

    /** Those of removed sources and earlier epochs, for which PostgreSQL would keep its log forever. */
    public void dropUnusedSlots() {
        Set<String> slots = new HashSet<>();
        pipeline.sources().forEach((name, source) -> {
            if (source.input() instanceof Input.Staged input) {
                slots.add(slot(name, input));
            }
        });
        launch.captured()
                .forEach(database ->
                        ReplicationSlot.dropAllExcept(database, launch.attempt().pipelineId(), slots, node));
    }

    /** Stops the threads. It waits for them although its own thread is interrupted, since they cannot load classes after the task has ended. */
    @Override
    public void close() {
        closed = true;
        threads.forEach(Thread::interrupt);
        long start = Machine.ticker().nanos();
        boolean interrupted = false;
        while (threads.stream().anyMatch(Thread::isAlive)
                && Machine.ticker().since(start).compareTo(CLOSE_TIMEOUT) < 0) {
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(KafkaClients.POLL_TIMEOUT.toNanos());
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
