package meridian.query;

import java.util.List;
import java.util.Optional;
import meridian.access.Permission;
import meridian.api.ResourceKind;
import meridian.base.Formats;
import meridian.command.CommandEntry;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.pipeline.Connections;
import meridian.pipeline.ModelName;
import meridian.query.RunningQuery.Details;
import meridian.query.command.ModelCommands;
import meridian.query.command.QueryCommands;
import meridian.server.config.Fields;

/** SQL over buckets, topics, keys and databases; views, dashboards and models. */
public final class QueryComponent implements Component<QueryConfig> {
    @Override
    public String name() {
        return "query";
    }

    @Override
    public String meaning() {
        return "SQL queries on DuckDB, and the training of models.";
    }

    @Override
    public boolean isPreview() {
        return true;
    }

    @Override
    public QueryConfig configure(Fields section) {
        return QueryConfig.read(section);
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(Catalog.VIEW, Catalog.DASHBOARD, ModelName.KIND);
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(CatalogKinds.VIEWS, CatalogKinds.SAVED_QUERIES, CatalogKinds.DASHBOARDS);
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "query",
                "Analysis",
                List.of(
                        Catalog.VIEW,
                        Catalog.DASHBOARD,
                        ModelName.KIND,
                        Sources.FILES,
                        Sources.TOPIC,
                        Permission.KEYS,
                        Connections.KIND),
                Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.count(ConsolePage.sum(nodes, Details::workers), "worker"), "running")));
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(QueryCommands.entry(), ModelCommands.group());
    }

    @Override
    public RunningComponent start(QueryConfig config, NodeContext node) {
        return new RunningQuery(config, node);
    }
}
