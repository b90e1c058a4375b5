package meridian.pipeline;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * A pipeline file. Its maps keep the order of the file.
 *
 * @param steps SQL queries, by name
 */
public record Pipeline(
        String name,
        Optional<String> home,
        Duration checkpoint,
        int parallelism,
        StateBackend stateBackend,
        Optional<Duration> stateTtl,
        Optional<Schedule> schedule,
        Map<String, Function> functions,
        Map<String, Source> sources,
        Map<String, Lookup> lookups,
        Map<String, String> steps,
        Map<String, Sink> sinks) {

    /** These are the names that Flink has for them. */
    public enum StateBackend {
        ROCKSDB,
        HASHMAP
    }

    /** A user-defined function in Java. */
    public record Function(Location jar, String className) {
        private static Function read(Fields fields) {
            return new Function(
                    fields.required("jar", Location.KIND, "The object that contains the class."),
                    fields.required("class", Kinds.TEXT, "A subclass of Flink's UserDefinedFunction."));
        }
    }

    static Pipeline read(Fields fields) {
        return new Pipeline(
                fields.required("name", Syntax.NAME, "The pipeline's name."),
                fields.optional(
                        "home",
                        Kinds.NAME,
                        "The region in which it runs. Default: that of the node that receives it first."),
                fields.value(
                        "checkpoint",
                        Syntax.INTERVAL,
                        "10s",
                        "The checkpoint interval. Results become visible at a checkpoint."),
                fields.value(
                        "parallelism",
                        Kinds.number("a whole number from 1 to 128", 1, 128),
                        "1",
                        "Flink's parallelism."),
                fields.value(
                        "state-backend",
                        Kind.oneOf(StateBackend.class),
                        "rocksdb",
                        "With hashmap the state must fit into the heap, and each checkpoint has all of it."),
                fields.optional(
                        "state-ttl",
                        Kinds.PERIOD,
                        "Joins and aggregates without a window expire a key that was idle for this long."),
                fields.optional("schedule", Schedule.KIND, "When a batch pipeline runs again."),
                fields.named(
                        "functions", Function::read, "Java functions, by their names in SQL. They need the root role."),
                fields.named("sources", Source::read, "The inputs. Each is a table of its name."),
                fields.named("lookups", Lookup::read, "The tables of lookup joins."),
                fields.namedValues(
                        "steps",
                        Kinds.TEXT,
                        "Queries in Flink SQL over sources and earlier steps. Each is a table of its name."),
                fields.named("sinks", Sink::read, "The outputs."));
    }

    /** Returns the models that its SQL names. */
    public List<String> models() {
        return Stream.of(
                        steps.values().stream(),
                        sources.values().stream().flatMap(source -> source.require().stream()),
                        sinks.values().stream().flatMap(sink -> sink.where().stream()))
                .flatMap(texts ->
                        texts.flatMap(sql -> ModelName.CALL.matcher(sql).results()))
                .filter(call -> functions.keySet().stream().noneMatch(call.group(1)::equalsIgnoreCase))
                .map(call -> call.group(2))
                .distinct()
                .toList();
    }

    /** Returns what its sources and lookups read, by their keys in the file. */
    public Map<String, Input> inputs() {
        Map<String, Input> inputs = new LinkedHashMap<>();
        sources.forEach((source, each) -> inputs.put(Progress.source(source), each.input()));
        lookups.forEach((lookup, each) -> inputs.put(Progress.lookup(lookup), each.input()));
        return inputs;
    }

    /** Returns where the schemas of its topics are, by their keys in the file. */
    public Map<String, TopicSchema.Origin> schemas() {
        Map<String, TopicSchema.Origin> schemas = new LinkedHashMap<>();
        sources.forEach((source, each) ->
                each.schema().ifPresent(schema -> schemas.put(Progress.source(source) + ".schema", schema.origin())));
        sinks.forEach((sink, each) ->
                each.schema().ifPresent(schema -> schemas.put(Progress.sink(sink) + ".schema", schema.origin())));
        return schemas;
    }

    /** Returns the key in the file of a source, a lookup or a step. */
    public String partOf(String table) {
        return sources.containsKey(table)
                ? Progress.source(table)
                : lookups.containsKey(table) ? Progress.lookup(table) : "steps." + table;
    }

    public boolean isBatch() {
        return sources.values().stream().allMatch(Source::isBounded);
    }

    public Source source(String source) {
        return Objects.requireNonNull(sources.get(source), source);
    }

    public Sink sink(String sink) {
        return Objects.requireNonNull(sinks.get(sink), sink);
    }
}
