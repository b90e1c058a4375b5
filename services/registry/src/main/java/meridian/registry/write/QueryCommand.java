package meridian.registry.write;

import meridian.access.Permission.Action;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.PreparedQuery;
import meridian.registry.catalog.RegistryException;

/** Changes of prepared queries. A query's name needs the permission that a service of that name would. */
public sealed interface QueryCommand extends Command {
    record PutQuery(PreparedQuery query, boolean create) implements QueryCommand {
        @Override
        public void apply(Edit edit) {
            requireWrite(edit, query);
            if (!create) {
                requireWrite(edit, existing(edit, query.id()));
            }
            edit.put(query);
            if (query.secondaryKeys().stream().anyMatch(name -> edit.catalog().count(name) > 1)) {
                throw RegistryException.failed("name '" + query.name() + "' aliases an existing query name");
            }
        }
    }

    record DeleteQuery(String id) implements QueryCommand {
        @Override
        public void apply(Edit edit) {
            requireWrite(edit, existing(edit, id));
            edit.delete(Keyspace.QUERY.key(id));
        }
    }

    private static PreparedQuery existing(Edit edit, String id) {
        return edit.catalog()
                .get(PreparedQuery.class, Keyspace.QUERY.key(id))
                .orElseThrow(() -> RegistryException.notFound("Query not found"))
                .row();
    }

    private static void requireWrite(Edit edit, PreparedQuery query) {
        if (query.template()) {
            edit.permissions().requireBelow(Permissions.SERVICE, Action.WRITE, Keyspace.fold(query.name()));
        } else {
            edit.permissions()
                    .require(
                            Permissions.SERVICE, Action.WRITE, query.name().isEmpty() ? query.service() : query.name());
        }
    }
}
