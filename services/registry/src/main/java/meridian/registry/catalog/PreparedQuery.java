package meridian.registry.catalog;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;

/**
 * A named lookup with failover. It exists in all datacenters.
 *
 * @param template whether it matches all names that begin with its own
 * @param near the node by whose distance the result is sorted, or empty
 */
public record PreparedQuery(
        String id,
        String name,
        boolean template,
        String service,
        Selection selection,
        Failover failover,
        String near,
        String dnsTtl)
        implements Row {

    /** The nearest datacenters are tried first, then the listed ones. */
    public record Failover(int nearest, List<String> datacenters) {}

    /** @param tags required ones; one that begins with "!" must be absent */
    public record Selection(
            boolean onlyPassing,
            List<String> ignoredChecks,
            List<String> tags,
            Map<String, String> nodeMeta,
            Map<String, String> serviceMeta) {}

    /** Fills in the variables of a template. */
    public PreparedQuery render(String requested) {
        if (!template) {
            return this;
        }
        UnaryOperator<String> fill = text -> text.replace("${name.full}", requested)
                .replace("${name.prefix}", name)
                .replace("${name.suffix}", requested.substring(name.length()));
        Selection filled = new Selection(
                selection.onlyPassing,
                selection.ignoredChecks,
                selection.tags.stream().map(fill).filter(tag -> !tag.isEmpty()).toList(),
                selection.nodeMeta,
                selection.serviceMeta);
        return new PreparedQuery(id, name, true, fill.apply(service), filled, failover, near, dnsTtl);
    }

    @Override
    public Bytes primaryKey() {
        return Keyspace.QUERY.key(id);
    }

    @Override
    public List<Bytes> secondaryKeys() {
        return name.isEmpty() && !template ? List.of() : List.of(Keyspace.BY_NAME.key(Keyspace.fold(name)));
    }
}
