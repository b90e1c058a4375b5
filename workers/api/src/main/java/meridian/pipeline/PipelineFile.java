package meridian.pipeline;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.base.Spelling;
import meridian.server.config.ConfigFile;
import meridian.server.config.Description;
import meridian.server.config.Draft;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.InvalidConfigException.Problem;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;

/** Parses a pipeline file, and finds the errors that need neither SQL nor the cluster. */
public final class PipelineFile {

    private static final int TABLES_MAX = 64;

    private final Draft<Pipeline> draft;
    private final Pipeline pipeline;
    private final Tree tree;
    private final List<Problem> errors = new ArrayList<>();

    private PipelineFile(Tree tree) {
        this.tree = tree;
        this.draft = ConfigFile.draft(tree, Pipeline::read);
        this.pipeline = draft.value();
    }

    /** @throws IllegalArgumentException with a line for each error */
    public static PipelineFile parse(String text) {
        return read(YamlText.parseUntrusted(text));
    }

    /** Reads and checks a pipeline that is a part of an application file or a request. */
    public static PipelineFile read(Tree tree) {
        PipelineFile file = new PipelineFile(tree);
        file.validate();
        InvalidConfigException.throwIfAny(file.errors);
        return file;
    }

    public static ObjectNode schema() {
        return Description.of(Pipeline::read, "Meridian pipeline");
    }

    public Pipeline pipeline() {
        return pipeline;
    }

    /** @param path of a key, such as {@code steps.totals} */
    public Problem error(String path, String message) {
        return error(path, 0, message);
    }

    /** @param lineInValue from 1; 0 if it is unknown */
    public Problem error(String path, int lineInValue, String message) {
        Tree value = tree.find(path);
        return Problem.at(value.line() + (value.isBlock() ? lineInValue : 0), path, message);
    }

    private void require(boolean condition, String path, String message) {
        if (!condition && isWorthReporting(path)) {
            errors.add(error(path, message));
        }
    }

    private boolean isWorthReporting(String path) {
        return errors.size() < ConfigFile.PROBLEMS_MAX && draft.isValid(path);
    }

    private void validate() {
        errors.addAll(draft.problems());
        require(!pipeline.sources().isEmpty(), "sources", "at least one is required");
        require(!pipeline.sinks().isEmpty(), "sinks", "at least one is required");
        require(
                pipeline.inputs().size()
                                + pipeline.steps().size()
                                + pipeline.sinks().size()
                        <= TABLES_MAX,
                "name",
                "a pipeline has at most " + TABLES_MAX + " sources, steps and sinks");
        require(
                pipeline.schedule().isEmpty() || pipeline.isBatch() || !draft.isValid("sources"),
                "schedule",
                "requires that all sources are bounded");
        requireIdentifiers("sources", pipeline.sources());
        requireIdentifiers("steps", pipeline.steps());
        requireIdentifiers("sinks", pipeline.sinks());
        requireIdentifiers("functions", pipeline.functions());
        pipeline.steps()
                .keySet()
                .forEach(name ->
                        require(!pipeline.sources().containsKey(name), "steps." + name, "a source has this name"));
        pipeline.sources().forEach((name, source) -> {
            validateInput("sources." + name + ".", source);
            validateColumns("sources." + name + ".", source);
        });
        requireIdentifiers("lookups", pipeline.lookups());
        pipeline.lookups().forEach(this::validateLookup);
        pipeline.sinks().forEach((name, sink) -> validateSink("sinks." + name + ".", sink));
    }

    private void requireIdentifiers(String path, Map<String, ?> named) {
        named.keySet()
                .forEach(name -> require(
                        name.matches(Syntax.IDENTIFIER), path + "." + name, "is not " + Syntax.COLUMN.expects()));
    }

    private void onlyFor(boolean applies, String what, String at, String... keys) {
        Stream.of(keys)
                .forEach(key ->
                        require(applies || tree.find(at + key).isNothing(), at + key, "applies only to " + what));
    }

    private void validateInput(String at, Source source) {
        Input input = source.input();
        validateFormat(
                at, input instanceof Input.Files, input instanceof Input.Topic, source.format(), source.schema());
        onlyFor(
                source.schema().stream().allMatch(schema -> schema.origin() instanceof TopicSchema.File),
                "a schema file and sinks",
                at,
                "schema.message");
        onlyFor(source.isPolled(), "files, http and jdbc", at, "every");
        onlyFor(input instanceof Input.Topic || input instanceof Input.Keys, "a topic and keys", at, "bounded");
        onlyFor(input instanceof Input.Topic, "a topic", at, "start");
        onlyFor(input instanceof Input.Capture && source.isUpdating(), "take: changes", at, "key");
        onlyFor(!source.isUpdating(), "sources without updates", at, "unique");
        require(
                !(input instanceof Input.Files) || source.format().isPresent(),
                at + "format",
                "is missing; expected parquet, json or csv");
        require(
                !source.isUpdating() || !source.key().isEmpty(),
                at + "key",
                "is missing; name the primary key, or set take: inserts");
        require(
                !(input instanceof Input.Jdbc jdbc)
                        || jdbc.cursor().isPresent() == source.every().isPresent(),
                at + "jdbc",
                "set both cursor and every, or neither");
    }

    private void validateFormat(
            String at, boolean isFiles, boolean isTopic, Optional<Format> given, Optional<TopicSchema> schema) {
        Format format = given.orElse(Format.JSON);
        onlyFor(isFiles || isTopic, "files and a topic", at, "format");
        require(!isFiles || !format.needsSchema(), at + "format", "avro and protobuf apply only to a topic");
        require(
                !isTopic || format.needsSchema() || format == Format.JSON,
                at + "format",
                "a topic has json, avro or protobuf");
        require(
                !isTopic || !format.needsSchema() || schema.isPresent(),
                at + "schema",
                "is missing; name a file or a registry");
        require(format.needsSchema() || schema.isEmpty(), at + "schema", "applies only to avro and protobuf");
        onlyFor(format == Format.PROTOBUF, "protobuf", at, "schema.message");
    }

    private void validateColumns(String at, Source source) {
        Set<String> columns = source.columns().keySet();
        List<String> unique = source.unique().map(Source.Unique::key).orElse(List.of());
        require(!columns.isEmpty(), at + "columns", "at least one is required");
        require(source.unique().isEmpty() || !unique.isEmpty(), at + "unique.key", "is missing");
        requireIdentifiers(at + "columns", source.columns());
        requireKnown(at + "key", "column", source.key(), columns);
        requireKnown(at + "unique.key", "column", unique, columns);
        requireKnown(at + "defaults", "column", source.defaults().keySet(), columns);
        source.time().ifPresent(time -> requireType(at + "time.column", source, time.column(), "timestamp"));
        source.mask().forEach((column, mask) -> {
            requireType(at + "mask", source, column, "string");
            require(
                    mask == Source.Mask.HASH
                            || !(unique.contains(column) || source.key().contains(column)),
                    at + "mask." + column,
                    "a key can only be masked with hash");
        });
    }

    private void validateLookup(String name, Lookup lookup) {
        String at = Progress.lookup(name);
        require(
                !pipeline.sources().containsKey(name) && !pipeline.steps().containsKey(name),
                at,
                "a source or a step has this name");
        require(!lookup.columns().isEmpty(), at + ".columns", "at least one is required");
        requireIdentifiers(at + ".columns", lookup.columns());
    }

    private void requireType(String path, Source source, String column, String type) {
        requireKnown(path, "column", List.of(column), source.columns().keySet());
        require(
                source.columns().getOrDefault(column, type).equalsIgnoreCase(type),
                path,
                "column " + column + " must have the type " + type);
    }

    private void validateSink(String at, Sink sink) {
        boolean toFiles = sink.output() instanceof Output.Files;
        requireKnown(
                at + "from",
                "source or step",
                List.of(sink.from()),
                Stream.concat(pipeline.sources().keySet().stream(), pipeline.steps().keySet().stream())
                        .toList());
        validateFormat(at, toFiles, sink.output() instanceof Output.Topic, sink.format(), sink.schema());
        onlyFor(toFiles, "files", at, "partition-by", "retention");
        onlyFor(toFiles && sink.fileFormat() == Format.PARQUET, "Parquet files", at, "compact");
        onlyFor(!toFiles, "a topic, keys, cache and jdbc", at, "key");
        require(sink.fileFormat() != Format.CSV, at + "format", "csv can only be read");
        require(
                !(sink.output() instanceof Output.Staged) || !sink.key().isEmpty(),
                at + "key",
                "is missing; name the columns that identify a row");
    }

    private void requireKnown(String path, String what, Collection<String> names, Collection<String> known) {
        names.stream()
                .filter(name -> !known.contains(name) && isWorthReporting(path))
                .forEach(name -> errors.add(error(path, unknown(what, name, known))));
    }

    public static String unknown(String what, String name, Collection<String> known) {
        return "there is no " + what + " " + name
                + Spelling.closest(name, known)
                        .map(meant -> "; did you mean " + meant + "?")
                        .orElse("");
    }
}
