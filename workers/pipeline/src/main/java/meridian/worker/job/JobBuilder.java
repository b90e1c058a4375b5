package meridian.worker.job;

import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.pipeline.Names;
import meridian.pipeline.Pipeline;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;
import meridian.server.config.Kind;
import meridian.worker.patch.JobResources;
import meridian.worker.storage.Storage;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.transformations.KeyedMultipleInputTransformation;
import org.apache.flink.streaming.api.transformations.OneInputTransformation;
import org.apache.flink.streaming.api.transformations.TwoInputTransformation;
import org.apache.flink.table.api.ApiExpression;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.Expressions;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.utils.DataTypeUtils;
import org.apache.flink.types.Row;

/** One Flink job while it is built, and the ids of its stateful operators. */
final class JobBuilder {
    /** The worker triggers checkpoints itself, once it has passed the fence, and limits their time. */
    private static final String NEVER = "36500 d";

    /** The planner's operators that can retract their results. */
    private static final Pattern RETRACTING =
            Pattern.compile("\\w*GroupAggregate|GroupTableAggregate|Rank|Deduplicate|Join|MultiJoin|SortLimit|Limit");

    final Storage storage;
    final StreamExecutionEnvironment streams;
    final StreamTableEnvironment tables;
    final Map<String, String> state = new LinkedHashMap<>();
    private final IdentityHashMap<Transformation<?>, String> lineages = new IdentityHashMap<>();
    private final ClassLoader functions;
    private final Optional<Path> checkpoints;

    /** One backend cannot restore the checkpoints of the other, so it is a part of the id of keyed state. */
    private final Pipeline.StateBackend backend;

    /** Their ids. */
    private final List<String> updatingSources;

    /** Determines how a job is executed, and who takes its checkpoints. */
    enum Mode {
        BATCH,
        /** It is a streaming job without checkpoints. */
        TRANSIENT,
        /** The worker triggers the checkpoints, and the node restarts the job. */
        SUPERVISED,
        /** The settings of the cluster determine where the checkpoints are, and how it restarts the job. */
        PACKAGED
    }

    JobBuilder(Pipeline pipeline, WorkerApi.Attempt attempt, Storage storage, Mode mode, ClassLoader functions) {
        Configuration settings = settings(pipeline, attempt, mode);
        this.storage = storage;
        this.backend = pipeline.stateBackend();
        this.checkpoints = Optional.of(Storage.ofAttempt(attempt)).filter(_ -> mode == Mode.SUPERVISED);
        this.functions = functions;
        this.updatingSources = pipeline.sources().keySet().stream()
                .filter(name -> pipeline.source(name).isUpdating())
                .map(Progress::source)
                .toList();
        streams = mode == Mode.PACKAGED
                ? StreamExecutionEnvironment.getExecutionEnvironment(settings)
                : new StreamExecutionEnvironment(settings, functions);
        tables = StreamTableEnvironment.create(
                streams,
                EnvironmentSettings.newInstance()
                        .withConfiguration(settings)
                        .withClassLoader(functions)
                        .build());
    }

    private static Configuration settings(Pipeline pipeline, WorkerApi.Attempt attempt, Mode mode) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "execution.runtime-mode",
                mode == Mode.BATCH ? "BATCH" : "STREAMING",
                "parallelism.default",
                Integer.toString(attempt.parallelism()),
                "pipeline.max-parallelism",
                "128",
                "pipeline.object-reuse",
                "true",
                "table.local-time-zone",
                "UTC",
                "table.dynamic-table-options.enabled",
                "false",
                "table.exec.state.ttl",
                pipeline.stateTtl().orElse(Duration.ZERO).toMillis() + " ms"));
        // These are planned on the JobManager, which gets a finished job graph here.
        Stream.of("adaptive-broadcast-join", "skewed-join-optimization")
                .forEach(name -> settings.put("table.optimizer." + name + ".strategy", "none"));
        if (mode == Mode.SUPERVISED || mode == Mode.PACKAGED) {
            settings.putAll(Map.of(
                    "state.backend.type",
                    Kind.written(pipeline.stateBackend()),
                    // The first access to each key would otherwise read a block of each level.
                    "state.backend.rocksdb.use-bloom-filter",
                    "true",
                    "state.backend.rocksdb.memory.partitioned-index-filters",
                    "true",
                    // Each upload has a buffer on the heap.
                    "state.backend.rocksdb.checkpoint.transfer.thread.num",
                    "1",
                    "execution.checkpointing.incremental",
                    "true",
                    "execution.checkpointing.mode",
                    "EXACTLY_ONCE"));
        }
        settings.putAll(
                switch (mode) {
                    case BATCH, TRANSIENT -> Map.of("restart-strategy.type", "none");
                    case SUPERVISED ->
                        Map.of(
                                "restart-strategy.type",
                                "none",
                                "execution.checkpointing.dir",
                                Storage.ofAttempt(attempt).toString(),
                                "execution.checkpointing.create-subdir",
                                "false",
                                "execution.checkpointing.interval",
                                NEVER,
                                "execution.checkpointing.timeout",
                                NEVER,
                                "execution.checkpointing.data-inline-threshold",
                                "100 kb",
                                "execution.checkpointing.externalized-checkpoint-retention",
                                "RETAIN_ON_CANCELLATION");
                    case PACKAGED ->
                        Map.of(
                                "execution.checkpointing.interval",
                                pipeline.checkpoint().toMillis() + " ms");
                });
        return Configuration.fromMap(settings);
    }

    /** Fails if the table has updates. */
    DataStream<RowData> inserts(Table table) {
        return tables.toDataStream(withOneEventTime(table), DataTypeUtils.toInternalDataType(Rows.typeOf(table)));
    }

    /** Upserts and deletes by the key; without a key, retractions. */
    DataStream<RowData> changes(Table result, List<String> key) {
        Table table = withOneEventTime(result);
        RowType type = Rows.withKey(Rows.typeOf(table), key);
        Schema.Builder schema = Schema.newBuilder().fromRowDataType(DataTypeUtils.toInternalDataType(type));
        DataStream<Row> rows = key.isEmpty()
                ? tables.toChangelogStream(table, schema.build(), ChangelogMode.all())
                : tables.toChangelogStream(table, schema.primaryKey(key).build(), ChangelogMode.upsert());
        return chained(
                rows,
                rows.map(
                        row -> GenericRowData.ofKind(
                                row.getKind(),
                                IntStream.range(0, row.getArity())
                                        .mapToObj(row::getField)
                                        .toArray()),
                        InternalTypeInfo.of(type)));
    }

    /** A stream has one timestamp, while an interval join may select the event times of both sides. */
    private static Table withOneEventTime(Table table) {
        ApiExpression[] casts = table.getResolvedSchema().getColumns().stream()
                .filter(column -> column.getDataType().getLogicalType().is(LogicalTypeFamily.TIMESTAMP)
                        && LogicalTypeChecks.isRowtimeAttribute(
                                column.getDataType().getLogicalType()))
                .skip(1)
                .map(column -> Expressions.callSql("CAST(`" + column.getName() + "` AS TIMESTAMP(3))")
                        .as(column.getName()))
                .toArray(ApiExpression[]::new);
        return casts.length == 0 ? table : table.addOrReplaceColumns(casts);
    }

    /** With another parallelism than its input, an operator would get the updates of a key out of order. */
    static <T> SingleOutputStreamOperator<T> chained(DataStream<?> input, SingleOutputStreamOperator<T> operator) {
        return input.getParallelism() > 0 ? operator.setParallelism(input.getParallelism()) : operator;
    }

    /** Registers state, and returns its id. The state is restored as long as both arguments stay the same. */
    String stateId(String description, Object layout) {
        String id = Names.digest(description + " " + layout);
        while (state.putIfAbsent(id, description) != null) {
            id = Names.digest(id);
        }
        return id;
    }

    /**
     * Gives the planner's keyed operators ids that depend on their definitions, types and stateful inputs. Flink's own ids depend on
     * the shape of the job: after a change they would lose state, or restore that of another operator.
     */
    String assignStateIds(Transformation<?> operator, String part) {
        String known = lineages.get(operator);
        if (known != null) {
            return known;
        }
        String lineage = operator.getInputs().isEmpty()
                ? String.valueOf(operator.getUid())
                : operator.getInputs().stream()
                        .map(input -> assignStateIds(input, part))
                        .collect(Collectors.joining(","));
        if (operator.getUid() == null && isKeyed(operator)) {
            List<String> types = Stream.concat(Stream.of(operator), operator.getInputs().stream())
                    .map(each -> each.getOutputType().toString())
                    .toList();
            lineage = stateId(
                    withoutNumber(operator.getName()) + " for " + part,
                    List.of(
                            withoutNumber(String.valueOf(operator.getDescription())),
                            types,
                            lineage,
                            backend,
                            tables.getConfig().getIdleStateRetention().isZero()));
            operator.setUid(lineage);
        } else if (withoutNumber(operator.getName()).matches("Calc|Correlate") && followsUpdates(operator)) {
            // After a change it would retract other rows than those that later operators have received.
            lineage = Names.digest(lineage + withoutNumber(String.valueOf(operator.getDescription())));
        }
        lineages.put(operator, lineage);
        return lineage;
    }

    private boolean followsUpdates(Transformation<?> operator) {
        return operator.getTransitivePredecessors().stream()
                .anyMatch(each -> updatingSources.contains(String.valueOf(each.getUid()))
                        || RETRACTING.matcher(withoutNumber(each.getName())).matches());
    }

    private static boolean isKeyed(Transformation<?> operator) {
        return (operator instanceof OneInputTransformation<?, ?> one && one.getStateKeySelector() != null)
                || (operator instanceof TwoInputTransformation<?, ?, ?> two && two.getStateKeySelector1() != null)
                || operator instanceof KeyedMultipleInputTransformation<?>;
    }

    /** The planner numbers its operators. */
    static String withoutNumber(String text) {
        return text.replaceAll("^\\[\\d+]:|\\[\\d+]$", "");
    }

    JobGraph build(String name, List<String> jars) {
        StreamGraph graph = streams.getStreamGraph();
        graph.setJobName(name);
        checkpoints.ifPresent(folder -> JobResources.storeCheckpoints(graph, folder, storage));
        JobGraph job = graph.getJobGraph(functions, new JobID());
        jars.forEach(jar -> job.addJar(new Path("file://" + jar)));
        return job;
    }
}
