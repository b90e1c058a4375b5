package meridian.pipeline;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.server.config.Fields;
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
        Optional<Duration> stateTtl,
        Optional<Schedule> schedule,
        Map<String, Function> functions,
        Map<String, Source> sources,
        Map<String, String> steps,
        Map<String, Sink> sinks) {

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
                fields.optional(
                        "state-ttl",
                        Kinds.PERIOD,
                        "Joins and aggregates without a window expire a key that was idle for this long."),
                fields.optional("schedule", Schedule.KIND, "When a batch pipeline runs again."),
                fields.named(
                        "functions", Function::read, "Java functions, by their names in SQL. They need the root role."),
                fields.named("sources", Source::read, "The inputs. Each is a table of its name."),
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
