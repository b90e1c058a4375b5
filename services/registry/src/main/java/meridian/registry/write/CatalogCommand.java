package meridian.registry.write;

import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.Permission.Action;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.CatalogNode;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.Probe;
import meridian.registry.catalog.Ref;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Row;
import meridian.registry.catalog.Stored;

/** Changes of nodes, instances and checks. */
public sealed interface CatalogCommand extends Command {
    /** The maximum number of checks of one instance, or of one node itself. */
    int CHECKS_MAX = 32;

    /** Members maintain their own rows, so clients never update those. */
    record PutNode(CatalogNode node, boolean update) implements CatalogCommand {
        @Override
        public void apply(Edit edit) {
            Optional<CatalogNode> old = edit.catalog().node(node.ref()).map(Stored::row);
            if (old.isPresent() && (!update || old.get().equals(node))) {
                return;
            }
            edit.permissions()
                    .require(Permissions.NODE, Action.WRITE, node.ref().name());
            requireUnmanaged(edit, old.filter(CatalogNode::agent).isPresent());
            if (node.address().isEmpty()) {
                throw RegistryException.invalid("Must provide the node's address.");
            }
            edit.put(node);
        }
    }

    /** Deletes its instances and checks too. */
    record DeleteNode(NodeRef node) implements CatalogCommand {
        @Override
        public void apply(Edit edit) {
            edit.permissions().require(Permissions.NODE, Action.WRITE, node.name());
            edit.catalog()
                    .rows(Instance.class, node.key(Keyspace.INSTANCE))
                    .forEach(each -> new DeleteInstance(each.ref()).apply(edit));
            edit.catalog()
                    .rows(Check.class, node.key(Keyspace.CHECK))
                    .forEach(check -> edit.delete(check.primaryKey()));
            edit.delete(node.key(Keyspace.NODE));
        }
    }

    record PutInstance(Instance instance) implements CatalogCommand {
        @Override
        public void apply(Edit edit) {
            edit.permissions().require(Permissions.SERVICE, Action.WRITE, instance.service());
            requireWritable(edit, instance.ref());
            requireNode(edit, instance.ref());
            namesakes(edit, Instance.class, instance.ref()).forEach(edit.permissions()::requireWrite);
            edit.put(edit.permissions().withPermittedAddress(instance));
        }
    }

    /** Deletes its checks too. */
    record DeleteInstance(Ref instance) implements CatalogCommand {
        @Override
        public void apply(Edit edit) {
            if (edit.catalog().instance(instance).isPresent()) {
                requireWritable(edit, instance);
                edit.catalog()
                        .checksOf(instance)
                        .forEach(check -> edit.delete(check.row().primaryKey()));
                edit.delete(instance.key(Keyspace.INSTANCE));
            }
        }
    }

    /** @param keepStatus whether a check that exists keeps its status and output */
    record PutCheck(Check check, boolean keepStatus) implements CatalogCommand {
        @Override
        public void apply(Edit edit) {
            Catalog catalog = edit.catalog();
            requireNode(edit, check.ref());
            if (!check.serviceId().isEmpty()
                    && catalog.instance(check.instance()).isEmpty()) {
                throw RegistryException.failed("ServiceID \"" + check.serviceId() + "\" does not exist");
            }
            Optional<Check> old = catalog.check(check.ref()).map(Stored::row);
            Stream.concat(Stream.of(check), old.stream()).forEach(each -> requireWritable(edit, each));
            namesakes(edit, Check.class, check.ref())
                    .filter(each -> !each.serviceId().isEmpty())
                    .forEach(each -> edit.permissions().requireWrite(each, catalog));
            String id = check.ref().id();
            if ((id.equals(Check.maintenanceId("")) || id.startsWith(Check.SERVICE_MAINTENANCE))
                    && !id.equals(Check.maintenanceId(check.serviceId()))) {
                throw RegistryException.invalid("This check ID is reserved for maintenance mode.");
            }
            requireProbe(edit.permissions(), catalog);
            edit.put(old.filter(_ -> keepStatus)
                    .map(each -> check.with(each.status(), each.output()))
                    .orElse(check));
            if (!edit.isInternal() && edit.catalog().count(check.instance().key(Keyspace.BY_INSTANCE)) > CHECKS_MAX) {
                throw RegistryException.invalid("An instance or a node can have at most " + CHECKS_MAX + " checks.");
            }
        }

        private void requireProbe(Permissions permissions, Catalog catalog) {
            switch (check.definition().probe()) {
                case Probe.Connecting probe -> permissions.requireTarget(probe.target());
                case Probe.Script _ -> {
                    if (!permissions.authorizer().isUnlimited()) {
                        throw Permissions.denied("the root role");
                    }
                }
                case Probe.Alias(Ref of) -> {
                    boolean readable = catalog.instance(of)
                            .filter(each -> permissions.canRead(each.row(), catalog))
                            .isPresent();
                    if (!of.id().isEmpty() && !readable) {
                        permissions.requireBelow(Permissions.SERVICE, Action.READ, "");
                    }
                }
                case Probe.Ttl _, Probe.Manual _ -> {}
            }
        }
    }

    record DeleteCheck(Ref check) implements CatalogCommand {
        @Override
        public void apply(Edit edit) {
            edit.catalog().check(check).ifPresent(old -> requireWritable(edit, old.row()));
            edit.delete(check.key(Keyspace.CHECK));
        }
    }

    record SetStatus(Ref check, Health status, String output) implements CatalogCommand {
        @Override
        public void apply(Edit edit) {
            Check old = edit.catalog()
                    .check(check)
                    .orElseThrow(() -> RegistryException.notFound("Unknown check ID \"" + check.id() + "\""))
                    .row();
            requireWritable(edit, old);
            edit.put(old.with(status, edit.isFull() ? "No output: the registry is full" : output));
        }
    }

    /** Any node of a region resolves an ID, so reusing one at another node would divert its heartbeats. */
    private static <R extends Row> Stream<R> namesakes(Edit edit, Class<R> type, Ref ref) {
        return edit.permissions().authorizer().isUnlimited()
                ? Stream.empty()
                : edit.catalog().rows(type, Keyspace.BY_ID.key(ref.node().datacenter(), ref.id()));
    }

    private static void requireNode(Edit edit, Ref ref) {
        if (edit.catalog().node(ref.node()).isEmpty()) {
            throw RegistryException.failed("Missing node registration");
        }
    }

    private static void requireWritable(Edit edit, Ref instance) {
        edit.catalog().instance(instance).ifPresent(old -> {
            edit.permissions().requireWrite(old.row());
            requireUnmanaged(edit, old.row().builtIn());
        });
    }

    private static void requireWritable(Edit edit, Check check) {
        edit.permissions().requireWrite(check, edit.catalog());
        requireUnmanaged(edit, check.ref().id().equals(Check.LIVENESS));
    }

    private static void requireUnmanaged(Edit edit, boolean managed) {
        if (managed && !edit.isInternal()) {
            throw RegistryException.invalid(
                    "The cluster's members, their endpoints and " + Check.LIVENESS + " cannot be changed.");
        }
    }
}
