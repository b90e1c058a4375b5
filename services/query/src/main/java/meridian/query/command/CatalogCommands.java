package meridian.query.command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.analysis.ResultTable;
import meridian.command.ApiCall;
import meridian.command.ApiCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.DurationConverter;
import meridian.command.Failure;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.component.Formats;
import meridian.pipeline.Source;
import meridian.query.QueryApi;
import meridian.server.config.Kind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian query view}, {@code saved} and {@code dashboard}. */
final class CatalogCommands {
    private CatalogCommands() {}

    static CommandEntry views() {
        return CommandEntry.group(
                "view",
                "Manages views: named queries that can be granted without their sources.",
                () -> List.of(
                        CommandEntry.of("set", () -> new SetView()).alias("create"),
                        ApiCommand.table(
                                "list",
                                QueryApi.VIEWS,
                                "query view list",
                                "NAME OWNER COLUMNS QUERY",
                                view -> List.of(
                                        view.name(),
                                        view.owner(),
                                        view.columns().stream()
                                                .map(column -> column.name()
                                                        + Optional.ofNullable(view.masks()
                                                                        .get(column.name()))
                                                                .map(mask -> " (" + Kind.written(mask) + ")")
                                                                .orElse(""))
                                                .collect(Collectors.joining(", ")),
                                        Text.oneLine(view.sql()))),
                        delete("query view", "view", QueryApi.DELETE_VIEW)));
    }

    static CommandEntry savedQueries() {
        return CommandEntry.group(
                "saved",
                "Manages the saved queries of the console.",
                () -> List.of(
                        CommandEntry.of("set", () -> new SetSaved()).alias("create"),
                        ApiCommand.table(
                                "list",
                                QueryApi.SAVED_QUERIES,
                                "query saved list",
                                "NAME CHART QUERY",
                                query -> List.of(query.name(), Kind.written(query.chart()), Text.oneLine(query.sql()))),
                        delete("query saved", "saved query", QueryApi.DELETE_QUERY)));
    }

    static CommandEntry dashboards() {
        return CommandEntry.group(
                "dashboard",
                "Manages the dashboards of the console.",
                () -> List.of(
                        CommandEntry.of("set", () -> new SetDashboard()).alias("create"),
                        ApiCommand.table(
                                "list",
                                QueryApi.DASHBOARDS,
                                "query dashboard list",
                                "NAME REFRESH QUERIES",
                                each -> List.of(
                                        each.name(), each.refreshSeconds() + " s", String.join(", ", each.queries()))),
                        delete("query dashboard", "dashboard", QueryApi.DELETE_DASHBOARD)));
    }

    private static CommandEntry delete(String group, String noun, ApiCall<String, Boolean> call) {
        return ApiCommand.change(
                "delete", call, group + " delete sales", name -> "Deleted " + noun + " \"" + name + "\".");
    }

    @Command(
            description = "Creates or replaces a view. It reads its sources with your permissions.",
            footer = {"", "Examples:", "  meridian query view set orders \"from 's3://lake/orders/'\" --mask card=last4"
            })
    private static final class SetView extends JobCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Its name in queries.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "SQL", description = "Its query, or - for standard input.")
        private String text = "";

        @Option(names = "--mask", paramLabel = "COLUMN=MASK", description = "hash, last4 or redact. Can be repeated.")
        private Map<String, Source.Mask> masks = new HashMap<>();

        @Option(names = "--unmask", description = "Allow fewer masks than the replaced view has.")
        private boolean unmask;

        @Override
        protected void run(ClusterConnection cluster) {
            ResultTable table = fetch(
                    cluster,
                    QueryApi.CREATE_VIEW,
                    new QueryApi.NewView(name, sql(text), masks, unmask),
                    ResultTable.class);
            screen.print("Saved view \"" + name + "\" with "
                    + Formats.count(table.columns().size(), "column") + ", " + masks.size() + " masked.");
        }
    }

    @Command(
            description = "Creates or replaces a saved query. It runs with the permissions of its reader.",
            footer = {
                "",
                "Examples:",
                "  meridian query saved set daily \"select day, revenue from sales\" --chart line"
            })
    private static final class SetSaved extends JobCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Its name.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "SQL", description = "The query, or - for standard input.")
        private String text = "";

        @Option(names = "--chart", paramLabel = "TYPE", description = "table, line, bar or scatter (default: table).")
        private QueryApi.ChartType chart = QueryApi.ChartType.TABLE;

        @Override
        protected void run(ClusterConnection cluster) {
            QueryApi.SAVE_QUERY.send(cluster, new QueryApi.Saved(name, sql(text), chart));
            screen.print("Saved query \"" + name + "\".");
        }
    }

    @Command(
            description = "Creates or replaces a dashboard.",
            footer = {"", "Examples:", "  meridian query dashboard set sales daily countries --refresh 10s"})
    private static final class SetDashboard extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Its name.")
        private String name = "";

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "QUERY", description = "The names of saved queries.")
        private List<String> queries = new ArrayList<>();

        @Option(names = "--refresh", paramLabel = "TIME", description = "The refresh interval (default: 1m).")
        private String refresh = "1m";

        @Override
        protected void run(ClusterConnection cluster) {
            QueryApi.SAVE_DASHBOARD.send(
                    cluster,
                    new QueryApi.Dashboard(
                            name,
                            queries,
                            DurationConverter.parse(refresh)
                                    .orElseThrow(() -> new Failure("--refresh takes a duration such as 30s or 5m."))
                                    .toSeconds()));
            screen.print("Saved dashboard \"" + name + "\".");
        }
    }
}
