package meridian.registry.catalog;

import java.util.List;

/** An instance with its node, the checks that apply to it, and the worst of their statuses. */
public record ServiceEntry(
        Stored<CatalogNode> node, Stored<Instance> instance, List<Stored<Check>> checks, Health health) {
    public String address() {
        return instance.row().address().isEmpty()
                ? node.row().address()
                : instance.row().address();
    }

    public int weight() {
        Instance.Weights weights = instance.row().weights();
        return health == Health.WARNING ? weights.warning() : weights.passing();
    }

    /** As in Consul, an instance with a warning still gets traffic. */
    public boolean isHealthy() {
        return health != Health.CRITICAL;
    }

    public boolean matches(PreparedQuery.Selection selection) {
        Health relevant = Health.worst(checks.stream()
                .map(Stored::row)
                .filter(check -> !selection.ignoredChecks().contains(check.ref().id()))
                .map(Check::status));
        return (selection.onlyPassing() ? relevant == Health.PASSING : relevant != Health.CRITICAL)
                && selection.tags().stream()
                        .allMatch(tag -> tag.startsWith("!")
                                ? !instance.row().hasTag(tag.substring(1))
                                : instance.row().hasTag(tag))
                && node.row().meta().entrySet().containsAll(selection.nodeMeta().entrySet())
                && instance.row()
                        .meta()
                        .entrySet()
                        .containsAll(selection.serviceMeta().entrySet());
    }
}
