package meridian.worker.job;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.model.Scorer;
import meridian.pipeline.Format;
import meridian.pipeline.Input;
import meridian.pipeline.Location;
import meridian.pipeline.Names;
import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.Plan;
import meridian.pipeline.Progress;
import meridian.pipeline.Source;
import meridian.pipeline.WorkerApi;
import meridian.worker.connect.ConnectorTask;
import meridian.worker.storage.Folders;
import meridian.worker.storage.Horizon;
import meridian.worker.storage.Storage;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.connector.kafka.source.KafkaSourceBuilder;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.table.api.ApiExpression;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.Expressions;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.functions.UserDefinedFunction;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.Row;
import org.apache.flink.util.function.FunctionUtils;

/**
 * Compiles a pipeline. Sources and steps become views, and a user's text is only ever planned as a query or an expression
 * over them. The sources and sinks of the job are all topics or buckets; other systems are behind staging topics.
 */
public final class Compiler {

    private final PipelineFile file;
    private final Pipeline pipeline;
    private final List<String> jars;
    private final Map<String, String> models;
    private final ClassLoader functions;
    private final WorkerApi.Environment environment;
    private final WorkerApi.Attempt attempt;
    private final Names names;
    private final Storage storage;
    private final Map<String, List<String>> stepInputs;
    private final Map<String, Plan.Table> tables = new LinkedHashMap<>();
    /** The table of each part of the pipeline. */
    private final Map<String, Table> views = new LinkedHashMap<>();
    /** The rejected rows of each source. */
    private final Map<String, DataStream<RowData>> rejects = new LinkedHashMap<>();

    /** The inputs of {@link LateRows}, by the name of each source that has an event time. */
    private final Map<String, DataStream<Long>> times = new HashMap<>();

    /** For each source, the horizons that its watermarks wait for. The sets are filled once the steps are known. */
    private final Map<String, Set<String>> horizons = new HashMap<>();

    /**
     * Flink's batch mode has no checkpoints, so a failure while it commits would repeat results. A batch pipeline therefore
     * first computes its results into files, and a streaming job then writes them to the sinks.
     */
    public record Jobs(Optional<JobGraph> batch, JobGraph streaming, Plan plan) {}

    /** The records of a source for a preview; empty for files that are to be read. */
    public interface Samples {
        Optional<List<byte[]>> of(String name, Source source) throws Exception;
    }

    private interface Inputs {
        DataStream<RowData> read(String name, Source source, RecordParser parser) throws Exception;
    }

    public Compiler(WorkerApi.Definition definition, WorkerApi.Environment environment, WorkerApi.Attempt attempt) {
        this(definition, environment, attempt, SqlText.check(PipelineFile.parse(definition.text())));
    }

    private Compiler(
            WorkerApi.Definition definition,
            WorkerApi.Environment environment,
            WorkerApi.Attempt attempt,
            Map<String, List<String>> stepInputs) {
        this.stepInputs = stepInputs;
        this.storage = new Storage(attempt.pipelineId(), environment).register();
        this.file = PipelineFile.parse(definition.text());
        this.pipeline = file.pipeline();
        this.jars = definition.jars();
        this.models = definition.models();
        this.functions = new URLClassLoader(
                jars.stream()
                        .map(FunctionUtils.uncheckedFunction(
                                jar -> new File(jar).toURI().toURL()))
                        .toArray(URL[]::new),
                getClass().getClassLoader());
        this.environment = environment;
        this.attempt = attempt;
        this.names = new Names(pipeline.name(), attempt.epoch());
        Thread.currentThread().setContextClassLoader(functions);
    }

    private JobBuilder newJob(JobBuilder.Mode mode) {
        return new JobBuilder(pipeline, attempt, storage, mode, functions);
    }

    /**
     * Compiles the jobs that a worker supervises.
     *
     * @param results the folder for the results of a batch job
     * @param external is present if the connectors run on an external cluster
     */
    public Jobs compile(String jobName, String results, Optional<WorkerApi.Launch> external) {
        JobBuilder streaming = newJob(JobBuilder.Mode.SUPERVISED);
        JobBuilder computing = pipeline.isBatch() ? newJob(JobBuilder.Mode.BATCH) : streaming;
        connect(computing, streaming, results);
        if (pipeline.isBatch()) {
            return new Jobs(
                    Optional.of(computing.build(jobName, jars)),
                    streaming.build(jobName, jars),
                    new Plan(tables, Map.of()));
        }
        external.ifPresent(launch -> ConnectorTask.addTo(streaming.streams, launch, ConnectorTask.Phase.DURING));
        return new Jobs(Optional.empty(), streaming.build(jobName, jars), new Plan(tables, streaming.state));
    }

    /** Compiles a job that has only connectors. */
    public JobGraph connectors(String jobName, WorkerApi.Launch launch, ConnectorTask.Phase phase) {
        JobBuilder job = newJob(JobBuilder.Mode.TRANSIENT);
        ConnectorTask.addTo(job.streams, launch, phase);
        return job.build(jobName, List.of());
    }

    /** Plans a packaged pipeline with the Flink that has called its main method. That hides its lexer, but a worker has checked the SQL. */
    public static void executePackaged(WorkerApi.Definition definition, WorkerApi.Launch launch) throws Exception {
        Map<String, List<String>> inputs = new HashMap<>();
        launch.plan().tables().forEach((name, table) -> inputs.put(name, table.inputs()));
        Compiler compiler = new Compiler(definition, launch.environment(), launch.attempt(), inputs);
        JobBuilder job = compiler.newJob(JobBuilder.Mode.PACKAGED);
        compiler.connect(job, job, launch.attempt().folder());
        ConnectorTask.addTo(job.streams, launch, ConnectorTask.Phase.DURING);
        job.streams.executeAsync(compiler.pipeline.name());
    }

    /** Adds the sources and the steps to one job, and the sinks to the other. Only a batch pipeline has two. */
    private void connect(JobBuilder computing, JobBuilder streaming, String results) {
        define(computing, (name, source, parser) -> read(computing, name, source, parser));
        relateSources();
        Sinks sinks = new Sinks(streaming, pipeline, environment, attempt);
        BatchResults batch = new BatchResults(streaming, Storage.path(attempt, results));
        BiFunction<String, List<DataStream<RowData>>, DataStream<RowData>> deadLetters = (part, all) ->
                pipeline.isBatch() ? batch.transfer(part, all, Prepare.REJECTS.getTypeInfo()) : RowErrors.union(all);
        List<DataStream<RowData>> errors = new ArrayList<>();
        Map<List<?>, DataStream<RowData>> planned = new HashMap<>();
        pipeline.sinks()
                .forEach((name, sink) -> at(Progress.sink(name), () -> {
                    String part = Progress.sink(name);
                    Table table = Objects.requireNonNull(views.get(part));
                    RowType type = Rows.typeOf(table);
                    Rows.indexes(type, sink.key());
                    DataStream<RowData> rows = planned.computeIfAbsent(
                            List.of(sink.from(), sink.where(), sink.key()),
                            _ -> sink.key().isEmpty()
                                    ? computing.inserts(table)
                                    : computing.changes(table, sink.key()));
                    computing.assignStateIds(rows.getTransformation(), part);
                    List<DataStream<RowData>> failed = RowErrors.of(part, rows);
                    Optional<RowEncoder> encoder = encoder(name);
                    DataStream<RowData> encoded =
                            encoder.map(each -> each.apply(rows, failed)).orElse(rows);
                    RowType produced = encoder.map(RowEncoder::producedType).orElse(type);
                    if (!failed.isEmpty()) {
                        errors.add(RowErrors.counted(part, deadLetters.apply("errors." + name, failed)));
                    }
                    return sinks.write(
                            name,
                            sink,
                            pipeline.isBatch()
                                    ? batch.transfer(part, List.of(encoded), InternalTypeInfo.of(produced))
                                    : encoded,
                            type);
                }));
        rejects.forEach((name, rows) -> sinks.writeRejects(
                Progress.source(name),
                pipeline.source(name).rejects(),
                deadLetters.apply(Progress.source(name), List.of(rows))));
        if (!errors.isEmpty()) {
            sinks.writeRejects("steps", Optional.empty(), RowErrors.union(errors));
        }
    }

    private Optional<RowEncoder> encoder(String sink) {
        Table table = Objects.requireNonNull(views.get(Progress.sink(sink)));
        return RowEncoder.of(sink, pipeline.sink(sink), Rows.typeOf(table), storage);
    }

    /** Loads the schemas of a compiled pipeline. Compiling does not, because its errors are permanent. */
    public void checkSchemas() {
        pipeline.sources()
                .forEach((name, source) -> MessageParser.formatOf(source, storage)
                        .ifPresent(format -> at(Progress.source(name) + ".schema", Executors.callable(format::check))));
        pipeline.sinks()
                .keySet()
                .forEach(name -> encoder(name)
                        .ifPresent(encoder -> at(Progress.sink(name) + ".schema", Executors.callable(encoder::load))));
    }

    /** Makes the sources of each step wait for each other, and counts late rows in the first step that combines their watermarks. */
    private void relateSources() {
        Map<String, Set<String>> sources = new HashMap<>();
        times.keySet().forEach(name -> sources.put(name, Set.of(name)));
        Set<Set<String>> counted = new HashSet<>();
        for (String step : pipeline.steps().keySet()) {
            Set<String> own = new TreeSet<>();
            Objects.requireNonNull(tables.get(step))
                    .inputs()
                    .forEach(input -> own.addAll(sources.getOrDefault(input, Set.of())));
            sources.put(step, own);
            if (own.size() * attempt.parallelism() > 1 && counted.add(own)) {
                LateRows.count("steps." + step, own.stream().map(times::get).toList());
            }
        }
        for (Set<String> related : sources.values()) {
            List<String> objects = related.stream()
                    .filter(name -> !Objects.requireNonNull(pipeline.sources().get(name))
                            .isBounded())
                    .map(name -> Horizon.object(attempt, name))
                    .toList();
            related.forEach(name -> horizonsOf(name).addAll(objects));
        }
    }

    private Set<String> horizonsOf(String source) {
        return horizons.computeIfAbsent(source, _ -> new HashSet<>());
    }

    /**
     * A job that writes nothing, and collects the rows of each part in {@link PreviewRows}.
     *
     * @param replaced the sources whose samples are JSON from the user
     */
    public JobGraph preview(Samples samples, Set<String> replaced, int records) {
        JobBuilder job = newJob(pipeline.isBatch() ? JobBuilder.Mode.BATCH : JobBuilder.Mode.TRANSIENT);
        define(job, (name, source, parser) -> {
            Optional<List<byte[]>> sample = samples.of(name, source);
            List<RowData> rows = new ArrayList<>();
            if (sample.isPresent()) {
                MessageParser messages = replaced.contains(name)
                        ? new MessageParser(parser, null)
                        : MessageParser.of(source, parser, storage);
                sample.get()
                        .forEach(each -> rows.add(
                                messages.parse(each, StringData.fromString("sample"), rows.size() + 1L, false)));
            } else {
                for (FileStatus object :
                        Folders.dataObjects(Storage.path(attempt, source.input().describe()))) {
                    if (rows.size() < records) {
                        try (ObjectReader.Cursor reader =
                                ObjectReader.open(source.format().orElseThrow(), parser, object.getPath())) {
                            rows.addAll(ObjectReader.take(reader, records - rows.size()));
                        }
                    }
                }
            }
            // Flink's source needs at least one element.
            boolean any = !rows.isEmpty();
            return job.streams
                    .fromData(
                            any ? rows : List.of(parser.unreadable("", StringData.fromString(""), 0, "")),
                            parser.producedType())
                    .filter(_ -> any)
                    .assignTimestampsAndWatermarks(WatermarkStrategy.<RowData>noWatermarks()
                            .withTimestampAssigner((row, _) -> parser.timestamp(row)));
        });
        List<DataStream<RowData>> deadLetters = new ArrayList<>(rejects.values());
        views.forEach((part, table) -> at(part, () -> {
            DataStream<RowData> rows = job.changes(table, List.of());
            deadLetters.addAll(RowErrors.of(part, rows));
            pipeline.sinks().keySet().stream()
                    .filter(name -> Progress.sink(name).equals(part))
                    .forEach(name -> encoder(name).ifPresent(encoder -> encoder.apply(rows, deadLetters)));
            return PreviewRows.collect(part, rows);
        }));
        deadLetters.forEach(rows -> PreviewRows.collect("rejects", rows));
        return job.build("preview", jars);
    }

    private void define(JobBuilder job, Inputs inputs) {
        Stream.of(Scorer.Function.values())
                .filter(function -> pipeline.functions().keySet().stream().noneMatch(function.name()::equalsIgnoreCase))
                .forEach(function -> job.tables.createTemporarySystemFunction(
                        function.sqlName(), new ModelFunction(function, models)));
        pipeline.functions()
                .forEach((name, function) -> at("functions." + name, () -> {
                    job.tables.createTemporarySystemFunction(
                            name, functions.loadClass(function.className()).asSubclass(UserDefinedFunction.class));
                    return name;
                }));
        pipeline.sources().forEach((name, source) -> {
            String part = Progress.source(name);
            RecordParser parser = new RecordParser(source, columns(part, source.columns(), source.defaults()));
            DataStream<RowData> parsed = at(part, () -> inputs.read(name, source, parser));
            DataStream<RowData> checked = at(part + ".require", () -> require(job, source, parsed));
            register(job, part, name, at(part, () -> prepare(job, name, source, parser, checked)));
        });
        LookupTables lookups = LookupTables.of(job);
        pipeline.lookups()
                .forEach((name, lookup) -> describe(
                        name,
                        lookups.create(job, name, lookup, columns(Progress.lookup(name), lookup.columns(), Map.of()))));
        pipeline.steps()
                .forEach((name, sql) ->
                        register(job, "steps." + name, name, at("steps." + name, () -> job.tables.sqlQuery(sql))));
        pipeline.sinks().forEach((name, sink) -> {
            Table from = job.tables.from(quote(sink.from()));
            views.put(
                    Progress.sink(name),
                    at(
                            Progress.sink(name) + ".where",
                            () -> sink.where()
                                    .map(sql -> from.where(Expressions.callSql(sql)))
                                    .orElse(from)));
        });
    }

    private List<Column> columns(String part, Map<String, String> types, Map<String, String> defaults) {
        return types.entrySet().stream()
                .map(each -> at(
                        part + ".columns." + each.getKey(),
                        () -> Column.of(each.getKey(), each.getValue(), defaults.get(each.getKey()))))
                .toList();
    }

    private void register(JobBuilder job, String part, String name, Table table) {
        job.tables.createTemporaryView(quote(name), table);
        views.put(part, table);
        describe(name, table);
    }

    private void describe(String name, Table table) {
        Map<String, String> columns = new LinkedHashMap<>();
        Rows.typeOf(table)
                .getFields()
                .forEach(field ->
                        columns.put(field.getName(), field.getType().copy(true).asSummaryString()));
        tables.put(name, new Plan.Table(stepInputs.getOrDefault(name, List.of()), columns));
    }

    static String quote(String name) {
        return "`" + name + "`";
    }

    private DataStream<RowData> read(JobBuilder job, String name, Source source, RecordParser parser) {
        String part = Progress.source(name);
        WatermarkStrategy<RowData> watermarks = source.time()
                .map(time -> Watermarks.of(storage, time, Horizon.object(attempt, name), horizonsOf(name))
                        .withTimestampAssigner((row, _) -> parser.timestamp(row)))
                .orElseGet(WatermarkStrategy::noWatermarks);
        String id = job.stateId("position of " + part + " in " + source.input().describe(), source.isBounded());
        if (source.input() instanceof Input.Files(Location location)) {
            Format format = source.format().orElseThrow();
            var files = new ObjectSource(
                            storage, object -> ObjectReader.open(format, parser, object), parser.producedType())
                    .of(Storage.path(attempt, location.toString()), source.every());
            if (source.isBounded() || source.time().isEmpty()) {
                return job.streams.fromSource(files, watermarks, part).uid(id);
            }
            // Within the source each file has its own generator, which is dropped with its waiting watermarks.
            return job.streams
                    .fromSource(files, WatermarkStrategy.noWatermarks(), part)
                    .uid(id)
                    .assignTimestampsAndWatermarks(watermarks)
                    .uid("watermarks of " + part);
        }
        KafkaSourceBuilder<RowData> topic = TopicSource.builder(
                        names.topic(name, source.input()).orElseThrow(),
                        environment.kafka(),
                        attempt.startMillis().getOrDefault(name, 0L),
                        MessageParser.of(source, parser, storage),
                        source.isUpdating())
                .setGroupId(names.group(name));
        if (source.isBounded()) {
            topic.setBounded(OffsetsInitializer.latest()).setProperty("partition.discovery.interval.ms", "-1");
        }
        return job.streams.fromSource(topic.build(), watermarks, part).uid(id);
    }

    /** Sets the rule of rows that fail a condition. The table has no name, so no step can read the unmasked columns. */
    private static DataStream<RowData> require(JobBuilder job, Source source, DataStream<RowData> rows) {
        if (source.require().isEmpty()) {
            return rows;
        }
        ApiExpression broken = Expressions.nullOf(DataTypes.STRING());
        for (String condition : source.require().reversed()) {
            broken = Expressions.ifThenElse(
                    Expressions.callSql(condition).isTrue(),
                    broken,
                    Expressions.lit(condition).cast(DataTypes.STRING()));
        }
        ApiExpression rule = Expressions.$("$rule");
        // Watermarks pass only through a table that declares them.
        Schema schema = Schema.newBuilder()
                .columnByMetadata("$time", DataTypes.TIMESTAMP_LTZ(3), "rowtime")
                .watermark("$time", Expressions.sourceWatermark())
                .build();
        return job.inserts(job.tables
                .fromDataStream(rows, schema)
                .dropColumns(Expressions.$("$time"))
                .addOrReplaceColumns(Expressions.ifThenElse(
                                rule.isNull().and(Expressions.$("$deleted").isFalse()), broken, rule)
                        .as("$rule")));
    }

    @SuppressWarnings("unchecked") // fromChangelogStream declares Row, and also accepts internal rows.
    private Table prepare(
            JobBuilder job, String name, Source source, RecordParser parser, DataStream<RowData> checked) {
        String part = Progress.source(name);
        RowType type = Rows.withKey(parser.columnType(), source.key());
        SingleOutputStreamOperator<RowData> rows = checked.transform(
                        "prepare",
                        InternalTypeInfo.of(type),
                        new Prepare.Operator(new Prepare(part, source, parser, environment.maskKey())))
                .uid(part);
        rejects.put(name, rows.getSideOutput(Prepare.REJECTS));
        if (source.time().isPresent() && !pipeline.isBatch()) {
            times.put(name, rows.getSideOutput(Prepare.TIMES));
        }
        if (source.unique().isPresent()) {
            Source.Unique unique = source.unique().get();
            Rows.Json key = new Rows.Json(type, unique.key());
            rows = rows.keyBy(row -> Bytes.wrap(key.serialize(row)).toUtf8(), Types.STRING)
                    .filter(new CountingFilter.FirstOfKey(part, unique.within()))
                    .uid(job.stateId("unique keys of " + part, List.of(unique.key(), pipeline.stateBackend())));
        }
        Schema.Builder schema = Schema.newBuilder();
        source.time().ifPresent(time -> schema.watermark(time.column(), Expressions.sourceWatermark()));
        return source.isUpdating()
                ? job.tables.fromChangelogStream(
                        (DataStream<Row>) (DataStream<?>) rows,
                        schema.primaryKey(source.key()).build(),
                        ChangelogMode.upsert())
                : job.tables.fromDataStream(rows, schema.build());
    }

    private <T> T at(String path, Callable<T> work) {
        return new FileErrors(file).at(path, work);
    }
}
