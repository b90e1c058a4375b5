package meridian.query.command;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.api.ResourceCommands;
import meridian.command.CommandEntry;
import meridian.command.Text;
import meridian.query.CatalogKinds;
import meridian.server.config.Kind;

/** {@code meridian query view}, {@code saved} and {@code dashboard}. */
final class CatalogCommands {
    private CatalogCommands() {}

    static CommandEntry views() {
        return CommandEntry.group(
                "view",
                "Manages views: named queries that can be granted without their sources.",
                () -> new ResourceCommands<>(CatalogKinds.VIEWS, "query view", "orders")
                        .table(
                                "NAME OWNER COLUMNS QUERY",
                                view -> List.of(
                                        view.name(),
                                        view.observed().owner(),
                                        columns(view.observed()),
                                        Text.oneLine(view.setting("sql"))))
                        .spelling("sql", "SQL")
                        .spelling("masks", "--mask")
                        .help(
                                "It reads its sources with the permissions of its owner: the last user who has changed its query or lifted a mask.")
                        .examples("create", "\"from 's3://lake/orders/'\" --mask card=last4")
                        .examples("set", "--mask email=hash", "--mask card=")
                        .with());
    }

    private static String columns(CatalogKinds.ViewStatus view) {
        return view.columns().stream()
                .map(column -> column.name()
                        + Optional.ofNullable(view.masks().get(column.name()))
                                .map(mask -> " (" + Kind.written(mask) + ")")
                                .orElse(""))
                .collect(Collectors.joining(", "));
    }

    static CommandEntry savedQueries() {
        return CommandEntry.group(
                "saved",
                "Manages the saved queries of the console.",
                () -> new ResourceCommands<>(CatalogKinds.SAVED_QUERIES, "query saved", "daily")
                        .spelling("sql", "SQL")
                        .help("It runs with the permissions of its reader.")
                        .examples("create", "\"select day, revenue from sales\" --chart line")
                        .examples("set", "--chart bar")
                        .with());
    }

    static CommandEntry dashboards() {
        return CommandEntry.group(
                "dashboard",
                "Manages the dashboards of the console.",
                () -> new ResourceCommands<>(CatalogKinds.DASHBOARDS, "query dashboard", "sales")
                        .spelling("queries", "QUERY")
                        .examples("create", "daily countries --refresh 10s")
                        .examples("set", "--refresh 5m")
                        .with());
    }
}
