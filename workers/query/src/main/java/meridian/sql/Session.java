package meridian.sql;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import meridian.analysis.QueryWorkerApi;
import meridian.analysis.QueryWorkerApi.Reference;
import meridian.analysis.Task;
import meridian.pipeline.Source;
import meridian.server.Refusal;
import meridian.sql.telemetry.Schema;
import meridian.telemetry.api.TelemetryTable;
import org.duckdb.DuckDBColumnType;

/**
 * An instance of DuckDB that holds only what one user may read. A view that hides something from its reader is computed in
 * a session of its own, so neither a file name nor an error of the reader's expressions can reveal its sources.
 */
final class Session implements AutoCloseable {
    final DuckDb database;
    final TaskContext context;
    private final Path scratch;
    private final Path links;

    /** DuckDB's names ignore case. */
    private final Map<String, UserQuery.TableUse> defined = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** These topics and spaces were copied in part, so they may lack columns. */
    private final Map<String, Reference> partial = new TreeMap<>();

    private final ModelFunctions models;

    Session(TaskContext context, DuckDb database) {
        this.context = context;
        this.database = database;
        this.scratch = context.output(context.newName());
        this.links = Path.of(context.run.links(), context.newName());
        this.models = new ModelFunctions(database);
    }

    /** Called once. The work gets an expression for {@code FROM}. */
    <T> T run(String sql, Function<String, T> work) {
        return run(sql, List.of(), work);
    }

    private <T> T run(String sql, List<String> via, Function<String, T> work) {
        try {
            Files.createDirectories(scratch);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        database.confine(scratch, links, context.run.memoryBytes());
        return bind(sql, via, table -> {
            context.follow(database);
            return work.apply(table);
        });
    }

    /** Checks the query, and defines what it names. */
    private <T> T bind(String sql, List<String> via, Function<String, T> work) {
        try {
            UserQuery query = new UserQuery(database, sql);
            query.tables.forEach(table -> at(table.at(), () -> define(table, via)));
            query.models.forEach(model -> at(
                    model.at(),
                    () -> models.define(
                            model, Path.of(context.call(QueryWorkerApi.MODEL, new Reference(via, model.name()))))));
            String result = "query("
                    + DuckDb.literal(query.withFileArguments(argument -> {
                        String macro = context.newName() + "()";
                        at(
                                argument,
                                () -> database.execute("CREATE MACRO " + macro + " AS "
                                        + new ObjectTable(this, new Reference(via, UserQuery.text(argument))).files()));
                        return macro;
                    }))
                    + ")";
            if (!partial.isEmpty()
                    && !(binds(result) && query.sessionValues.stream().allMatch(this::isCopied))) {
                List.copyOf(partial.values()).forEach(source -> load(source, Filter.NONE));
            }
            return work.apply(result);
        } catch (SqlError e) {
            throw e.in(sql);
        }
    }

    private boolean isCopied(String column) {
        return partial.keySet().stream()
                .flatMap(source -> database.columns(DuckDb.identifier(source)).stream())
                .anyMatch(each -> each.name().equalsIgnoreCase(column));
    }

    private boolean binds(String table) {
        try {
            return !database.columns(table).isEmpty();
        } catch (SqlError e) {
            return !String.valueOf(e.getMessage()).startsWith("Binder");
        }
    }

    private static void at(JsonNode position, Runnable work) {
        try {
            work.run();
        } catch (Refusal | SqlError e) {
            throw new SqlError(String.valueOf(e.getMessage()), position);
        }
    }

    private void define(UserQuery.TableUse use, List<String> via) {
        String name = use.name();
        UserQuery.TableUse earlier = defined.get(name);
        if (earlier != null && !earlier.name().equals(name)) {
            throw new Refusal(INVALID, "A query cannot use sources whose names differ only in case.");
        }
        if (earlier != null && earlier.filter().equals(Filter.NONE)) {
            return;
        }
        // A second use may need what the first has skipped. Nothing of a reader's query is applied within a view.
        boolean filtered = earlier == null
                && (name.contains("://") || TelemetryTable.queriedAs(name).isPresent());
        Filter filter = filtered ? use.filter() : Filter.NONE;
        Reference source = new Reference(via, name);
        if (earlier == null || !name.matches("(topic|keys)://.*") || partial.containsKey(name)) {
            load(source, filter);
        }
        if (filter.isShadowed(database, DuckDb.identifier(name))) {
            load(source, Filter.NONE);
        }
        defined.put(name, new UserQuery.TableUse(name, use.at(), filter));
    }

    private void load(Reference source, Filter filter) {
        String name = source.name();
        String scheme = name.substring(0, Math.max(0, name.indexOf("://")));
        Exports exports = new Exports(database, source, filter);
        String table = switch (scheme) {
            case "s3" -> new ObjectTable(this, source).table(filter);
            case "topic" -> records(exports.messages(), RecordTable.MESSAGE);
            case "keys" -> records(exports.keys(), RecordTable.KEY);
            case "jdbc" ->
                JdbcTable.of(context.call(QueryWorkerApi.CONNECTION, source), name, newFile(), database, filter);
            case "model" -> parquet(context.call(QueryWorkerApi.FETCH, source), name);
            case "" ->
                TelemetryTable.queriedAs(name)
                        .map(each -> telemetry(each, exports.telemetry()))
                        .orElseGet(() -> view(source));
            default -> throw new Refusal(INVALID, "Only URLs with s3, topic, keys, jdbc or model are allowed.");
        };
        database.execute("CREATE OR REPLACE VIEW " + DuckDb.identifier(name) + " AS FROM " + table);
    }

    private String records(QueryWorkerApi.Export export, List<String> metadata) {
        Reference source = export.source();
        if (export.equals(QueryWorkerApi.Export.all(source))) {
            partial.remove(source.name());
        } else {
            partial.put(source.name(), source);
        }
        return RecordTable.of(this, export, metadata);
    }

    private String telemetry(TelemetryTable table, QueryWorkerApi.Export export) {
        String[] files = context.call(QueryWorkerApi.TELEMETRY, export);
        return Schema.forUsers(
                database,
                table,
                Stream.of(files)
                        .map(file -> link(file, "data", export.source().name()))
                        .toList());
    }

    private String view(Reference reference) {
        QueryWorkerApi.ViewText view = context.call(QueryWorkerApi.VIEW, reference);
        List<String> via = Stream.concat(reference.via().stream(), Stream.of(reference.name()))
                .toList();
        try {
            if (!view.isolated()) {
                return bind(view.sql(), via, table -> table);
            }
            try (Session owner = new Session(context, new DuckDb())) {
                Path file = owner.run(view.sql(), via, table -> owner.materialize(owner.masked(table, view)));
                String name = context.newName();
                database.execute("ATTACH %s AS %s (READ_ONLY)"
                        .formatted(DuckDb.literal(link(file.toString(), "data", reference.name())), name));
                return name + ".result";
            }
        } catch (RuntimeException e) {
            throw new Refusal(
                    REFUSED,
                    "View \"" + reference.name() + "\" failed"
                            + (view.showErrors() ? ": " + e.getMessage() : "; only its owner can see the error."));
        }
    }

    /** Writes a table to a file in DuckDB's own format, since Parquet lacks some of its types. */
    private Path materialize(String table) {
        Path file = newFile();
        database.execute(
                "ATTACH %s AS _out (STORAGE_VERSION 'latest'); CREATE TABLE _out.result AS FROM %s; CHECKPOINT _out; DETACH _out"
                        .formatted(DuckDb.literal(file), table));
        return file;
    }

    private String masked(String table, QueryWorkerApi.ViewText view) {
        if (view.masks().isEmpty()) {
            return table;
        }
        Mac hmac = Source.Mask.hmac(view.maskKey());
        database.define("_mask", DuckDBColumnType.VARCHAR, values -> {
            synchronized (hmac) {
                return Source.Mask.valueOf(String.valueOf(values.getFirst()))
                        .apply(String.valueOf(values.getLast()), hmac);
            }
        });
        return view.masks().entrySet().stream()
                .map(each -> "if(%s IS NULL, NULL, _mask('%s', %1$s::VARCHAR)) AS %1$s"
                        .formatted(DuckDb.identifier(each.getKey()), each.getValue()))
                .collect(Collectors.joining(", ", "(SELECT * REPLACE (", ") FROM " + table + ")"));
    }

    private String parquet(String file, String source) {
        return "read_parquet(" + DuckDb.literal(link(file, "data", source)) + ", hive_partitioning = false)";
    }

    /** Makes a file readable in this session. */
    Path link(String file, String path, String source) {
        return context.link(links.resolve(context.newName()).resolve(path), file, source);
    }

    private Path newFile() {
        return scratch.resolve(context.newName());
    }

    Path copy(String table, Task.ResultFormat format) {
        Path file = newFile();
        // Sums of integers have 128 bits, and Parquet would round them to doubles.
        String columns = format != Task.ResultFormat.PARQUET
                ? "*"
                : database.columns(table).stream()
                        .map(column -> (column.type().equals("HUGEINT") ? "%s::DECIMAL(38) AS %<s" : "%s")
                                .formatted(DuckDb.identifier(column.name())))
                        .collect(Collectors.joining(", "));
        database.execute("COPY (SELECT %s FROM %s) TO %s (FORMAT %s%s)"
                .formatted(
                        columns,
                        table,
                        DuckDb.literal(file),
                        format,
                        format == Task.ResultFormat.JSON ? ", ARRAY true" : ""));
        return file;
    }

    @Override
    public void close() {
        database.close();
        models.close();
    }
}
