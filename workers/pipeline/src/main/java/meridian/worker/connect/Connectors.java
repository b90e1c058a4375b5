package meridian.worker.connect;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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
import meridian.worker.common.Horizon;
import meridian.worker.common.KafkaClients;
import meridian.worker.common.NodeClient;
import meridian.worker.common.PipelineException;
import org.apache.flink.util.function.ThrowingRunnable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a thread for each staged source and sink, and retries it after a failure. */
public final class Connectors {
    private static final Logger LOG = LoggerFactory.getLogger(Connectors.class);
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(15), Machine.randomness());

    private final Pipeline pipeline;
    private final WorkerApi.Launch launch;
    private final Names names;
    private final KafkaClients kafka;
    private final NodeClient node;
    private final Listener listener;
    private final Consumer<Throwable> onFatal;
    private final List<CompletableFuture<?>> deliveries = new ArrayList<>();
    private final Set<String> slots = new HashSet<>();
    private volatile boolean finishing;

    /** Parts and names are those of {@link Progress}. */
    public interface Listener {
        void set(String part, String name, long value);

        void failed(String part, String error);

        void recovered(String part);
    }

    public Connectors(
            Pipeline pipeline,
            WorkerApi.Launch launch,
            NodeClient node,
            Listener listener,
            Consumer<Throwable> onFatal) {
        this.pipeline = pipeline;
        this.launch = launch;
        this.names = new Names(pipeline.name(), launch.attempt().epoch());
        this.kafka = new KafkaClients(launch.environment().kafka());
        this.node = node;
        this.listener = listener;
        this.onFatal = onFatal;
    }

    /** Completes when the job can start. */
    public CompletableFuture<?> start() {
        List<CompletableFuture<?>> awaited = new ArrayList<>();
        pipeline.sources().forEach((name, source) -> {
            SourceWatch watch =
                    new SourceWatch(Progress.source(name), source, Horizon.object(launch.attempt(), name), listener);
            if (source.time().isPresent() && !source.isBounded()) {
                watch.start(names.topic(name, source.input()), names.group(name), pipeline.checkpoint(), kafka);
            }
            if (source.input() instanceof Input.Staged input) {
                awaited.add(extract(name, source, input, watch));
            }
        });
        pipeline.sinks().forEach((name, sink) -> {
            if (sink.output() instanceof Output.Staged output) {
                Delivery delivery = new Delivery(
                        Progress.sink(name),
                        names.staging(name, output),
                        names.rejects(),
                        launch.marks(),
                        kafka,
                        node,
                        listener);
                deliveries.add(retry(Progress.sink(name), () -> false, () -> {
                    try (Target target = open(name, sink, output)) {
                        delivery.run(target, () -> finishing);
                    }
                }));
            }
        });
        return CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new));
    }

    /** A failed source holds back the others, whose rows then accumulate in the state. So a job with several event times runs only while all of those sources do. */
    private CompletableFuture<?> extract(String name, Source source, Input.Staged input, SourceWatch watch) {
        String part = Progress.source(name);
        String topic = names.staging(name, input);
        String slot = ReplicationSlot.name(launch.attempt().pipelineId(), topic);
        slots.add(slot);
        boolean sharesWatermark = source.time().isPresent()
                && pipeline.sources().values().stream()
                                .filter(each -> each.time().isPresent())
                                .count()
                        > 1;
        CompletableFuture<Boolean> connected = new CompletableFuture<>();
        CompletableFuture<?> done = retry(part, () -> sharesWatermark && connected.isDone(), () -> {
            node.checkFence();
            try (StagingTopic staging =
                    new StagingTopic(kafka, topic, launch.attempt(), watch::extractorCaughtUp, () -> {
                        listener.recovered(part);
                        connected.complete(true);
                    })) {
                staging.recover(launch.marks());
                if (!source.isBounded() || staging.position().isEmpty()) {
                    Extractor.of(name, source, input, launch.environment(), node, slot)
                            .run(staging);
                }
            }
        });
        return source.isBounded() ? done : sharesWatermark ? connected : CompletableFuture.completedFuture(true);
    }

    private Target open(String name, Sink sink, Output.Staged output) throws SQLException {
        return switch (output) {
            case Output.Jdbc jdbc ->
                TableTarget.open(launch.environment().connection(jdbc.connection()), jdbc.table(), sink.key(), node);
            case Output.Keys _ -> new KeyTarget(name, '/', node);
            case Output.Cache _ -> new KeyTarget(name, ':', node);
        };
    }

    private CompletableFuture<?> retry(String part, BooleanSupplier isFatal, ThrowingRunnable<Exception> work) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Thread.ofPlatform()
                .name(part)
                .daemon()
                .uncaughtExceptionHandler((_, e) -> onFatal.accept(new PipelineException(part, e)))
                .start(() -> {
                    for (int failures = 1; !done.isDone(); failures++) {
                        try {
                            work.run();
                            listener.recovered(part);
                            done.complete(true);
                        } catch (Exception e) {
                            listener.failed(part, PipelineException.describe(e));
                            if (PipelineException.isPermanent(e) || isFatal.getAsBoolean()) {
                                throw new CompletionException(e);
                            }
                            Duration pause = BACKOFF.pause(failures);
                            LOG.warn(
                                    "{} failed; retrying in {} ms: {}",
                                    part,
                                    pause.toMillis(),
                                    PipelineException.describe(e));
                            LockSupport.parkNanos(pause.toNanos());
                        }
                    }
                });
        return done;
    }

    /** Completes when all rows of the finished job have been delivered. */
    public CompletableFuture<?> finishDeliveries() {
        finishing = true;
        return CompletableFuture.allOf(deliveries.toArray(CompletableFuture<?>[]::new));
    }

    /** Those of removed sources and earlier epochs, for which PostgreSQL would keep its log forever. */
    public void dropUnusedSlots() {
        launch.captured()
                .forEach(database ->
                        ReplicationSlot.dropAllExcept(database, launch.attempt().pipelineId(), slots, node));
    }
}
