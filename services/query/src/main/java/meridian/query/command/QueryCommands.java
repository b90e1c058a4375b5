package meridian.query.command;

import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.analysis.ColumnProfile;
import meridian.analysis.ResultTable;
import meridian.analysis.Task;
import meridian.base.Disk;
import meridian.base.Formats;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.query.QueryApi;
import meridian.server.config.Kind;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian query}. */
public final class QueryCommands {
    private QueryCommands() {}

    public static CommandEntry entry() {
        return new CommandEntry(
                "query",
                () -> new Run(),
                () -> List.of(
                        CommandEntry.of("profile", () -> new Profile()),
                        CommandEntry.of("sources", () -> new ListSources()),
                        CatalogCommands.views(),
                        CatalogCommands.savedQueries(),
                        CatalogCommands.dashboards()));
    }

    @Command(
            description = "Runs SQL over buckets, topics, keys and databases.",
            footer = {
                "",
                "Examples:",
                "  meridian query \"select count(*) from 'topic://orders'\"",
                "  meridian query \"from 's3://lake/orders/*.csv'\" --file orders.parquet",
                "  meridian query \"from 'keys://default/users/'\" --output json"
            })
    private static final class Run extends JobCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "SQL",
                description = "A query in DuckDB's SQL, or - for standard input.")
        private String text = "";

        @Option(
                names = {"-o", "--output"},
                paramLabel = "FORMAT",
                description = "table, csv, json or parquet (default: table, or by the file's name).")
        private Task.@Nullable ResultFormat output;

        @Option(names = "--file", paramLabel = "FILE", description = "Writes the result to this file.")
        private @Nullable Path file;

        @Option(
                names = "--rows",
                paramLabel = "N",
                description = "The rows that a table shows, up to 10000 (default: 1000).")
        private int rows = 1000;

        @Override
        protected void run(ClusterConnection cluster) {
            if (text.isEmpty()) {
                throw new Failure("Give a query, or see `" + Screen.COMMAND + " query --help`.");
            }
            Task.ResultFormat format = output != null
                    ? output
                    : Stream.of(Task.ResultFormat.values())
                            .filter(each -> String.valueOf(file).endsWith("." + Kind.written(each)))
                            .findFirst()
                            .orElse(Task.ResultFormat.TABLE);
            if (format == (file == null ? Task.ResultFormat.PARQUET : Task.ResultFormat.TABLE)) {
                throw new Failure(
                        file == null ? "Parquet needs --file." : "A file needs --output csv, json or parquet.");
            }
            QueryApi.Query query = new QueryApi.Query(sql(text), format, Math.max(1, rows));
            if (file != null) {
                save(cluster, query, file);
            } else if (format == Task.ResultFormat.TABLE) {
                print(fetch(cluster, QueryApi.RUN, query, ResultTable.class));
            } else {
                printLines(cluster, query);
            }
        }

        private void print(ResultTable table) {
            screen.table(Stream.concat(
                            Stream.of(table.columns().stream()
                                    .map(ResultTable.Column::name)
                                    .toList()),
                            table.rows().stream()
                                    .map(row -> row.stream()
                                            .map(cell -> Objects.toString(cell, "NULL"))
                                            .toList()))
                    .toList());
            if (table.truncated()) {
                screen.remark("These are the first " + table.rows().size() + " rows; --output csv prints all.");
            }
        }

        /** Only whole lines, because a part may end within a character. */
        private void printLines(ClusterConnection cluster, QueryApi.Query query) {
            ByteArrayOutputStream pending = new ByteArrayOutputStream();
            stream(cluster, QueryApi.RUN, query, part -> {
                int end = new String(part, StandardCharsets.ISO_8859_1).lastIndexOf('\n') + 1;
                if (end > 0) {
                    pending.write(part, 0, end);
                    screen.out().print(pending.toString(StandardCharsets.UTF_8));
                    pending.reset();
                }
                pending.write(part, end, part.length - end);
                return !screen.out().checkError();
            });
        }

        /** A failed query leaves an existing file unchanged. */
        private void save(ClusterConnection cluster, QueryApi.Query query, Path target) {
            if (disk.exists(target)
                    && disk.find(target).filter(found -> !found.isFolder()).isEmpty()) {
                throw new Failure(target + " is not a regular file.");
            }
            Path draft = Path.of(target + ".part");
            try (Disk.Appender out = disk.create(draft)) {
                try {
                    stream(cluster, QueryApi.RUN, query, part -> {
                        out.write(part);
                        return true;
                    });
                    out.force();
                    disk.rename(draft, target);
                } finally {
                    disk.delete(draft);
                }
            } catch (UncheckedIOException e) {
                throw new Failure("Failed to write " + target + ".", e);
            }
            screen.remark("Wrote " + Formats.bytes(disk.size(target)) + " to " + target + ".");
        }
    }

    @Command(
            description = "Shows each column's type, nulls, distinct values, range, histogram and outliers.",
            footer = {"", "Examples:", "  meridian query profile s3://lake/orders/"})
    private static final class Profile extends JobCommand {
        private static final String BARS = "·▁▂▃▄▅▆▇█";

        @Parameters(paramLabel = "SOURCE", description = "A URL, a view or a query.")
        private String source = "";

        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            ColumnProfile[] columns = fetch(
                    cluster,
                    QueryApi.PROFILE,
                    new QueryApi.Profile(
                            source.matches("\\w[\\w-]*(://.*)?")
                                    ? "FROM '" + source.replace("'", "''") + "'"
                                    : sql(source)),
                    ColumnProfile[].class);
            if (!output.isTable()) {
                output.print(columns);
                return;
            }
            screen.print(Formats.count(columns[0].rows(), "row"));
            screen.table(
                    "COLUMN TYPE NULLS DISTINCT MIN MAX OUTLIERS HISTOGRAM",
                    Stream.of(columns)
                            .map(each -> List.of(
                                    each.name(),
                                    each.type(),
                                    each.nulls(),
                                    each.distinct(),
                                    each.min(),
                                    each.max(),
                                    each.ordered() ? each.outliers() : "",
                                    histogram(each))));
        }

        private static String histogram(ColumnProfile column) {
            long most = column.histogram().stream()
                    .mapToLong(ColumnProfile.Bin::count)
                    .max()
                    .orElse(1);
            return column.ordered()
                    ? column.histogram().stream()
                            .map(bin -> String.valueOf(
                                    BARS.charAt((int) Math.ceilDiv(bin.count() * (BARS.length() - 1), most))))
                            .collect(Collectors.joining())
                    : column.histogram().stream()
                            .limit(3)
                            .map(bin -> bin.label() + " (" + bin.count() + ")")
                            .collect(Collectors.joining(", "));
        }
    }

    @Command(
            description = "Lists the sources that you may read.",
            footer = {"", "Examples:", "  meridian query sources", "  meridian query sources s3://lake/"})
    private static final class ListSources extends RemoteCommand {
        @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "The beginning of their names.")
        private String prefix = "";

        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            String[] all = QueryApi.SOURCES.send(cluster, new QueryApi.Prefix(prefix));
            output.print(() -> all, () -> Stream.of(all).map(Text::printable).forEach(screen::print));
        }
    }
}
