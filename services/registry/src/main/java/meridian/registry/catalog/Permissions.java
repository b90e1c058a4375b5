package meridian.registry.catalog;

import meridian.access.AccessProblem;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.component.AccessControl;
import meridian.component.ServiceDirectory.AddressPolicy;
import meridian.server.AdminResponse;

/** What a caller may do in the registry. */
public record Permissions(Caller caller, Authorizer authorizer, AddressPolicy addresses) {
    /** Services, prepared queries and events, by their names in lower case. */
    public static final String SERVICE = "service";

    /** The addresses that checks connect to. */
    public static final String CHECK_TARGET = "check-target";

    public static final String NODE = "registry-node";
    public static final String KEY = "registry-key";

    public static Permissions of(Caller caller, AccessControl access) {
        return new Permissions(caller, access.authorizer(caller), AddressPolicy.ANY);
    }

    public Permissions with(AddressPolicy policy) {
        return new Permissions(caller, authorizer, policy);
    }

    /** Returns an instance as the caller may register it. */
    public Instance withPermittedAddress(Instance instance) {
        try {
            return instance.withAddress(addresses.hostFor(
                    Caller.nameOf(caller),
                    instance.ref().node().name(),
                    instance.service(),
                    instance.address(),
                    instance.port()));
        } catch (IllegalArgumentException e) {
            throw new RegistryException(AdminResponse.FORBIDDEN, "Permission denied: " + e.getMessage());
        }
    }

    public static RegistryException denied(String needed) {
        return new RegistryException(AdminResponse.FORBIDDEN, "Permission denied: this requires " + needed + ".");
    }

    public boolean hasAny() {
        return authorizer.hasAny(SERVICE) || authorizer.hasAny(KEY) || authorizer.hasAny(NODE);
    }

    public void requireAny() {
        if (!hasAny()) {
            throw denied(
                    authorizer.login().isPresent() ? "a valid token" : "a permission on " + SERVICE + " or " + KEY);
        }
    }

    public void require(String kind, Action action, String name) {
        if (!allows(kind, action, name)) {
            throw denied(Keyspace.fold(action.name()) + " permission on " + kind + " \"" + name + "\"");
        }
    }

    public void requireBelow(String kind, Action action, String prefix) {
        if (authorizer
                .use(
                        kind,
                        action,
                        Permission.below(kind, action, Bytes.utf8(prefix)).range())
                .isPresent()) {
            throw denied(Keyspace.fold(action.name()) + " permission on each " + kind + " with the prefix \"" + prefix
                    + "\"");
        }
    }

    public boolean allows(String kind, Action action, String name) {
        return authorizer.isOpen()
                || authorizer
                        .use(kind, action, Bytes.utf8(kind.equals(KEY) ? name : Keyspace.fold(name)))
                        .isEmpty();
    }

    public boolean canReadService(String name) {
        return allows(SERVICE, Action.READ, name);
    }

    /** Nodes and their checks are part of every lookup of a service. */
    public boolean canRead(Row row, Catalog catalog) {
        return authorizer.isOpen()
                || switch (row) {
                    case CatalogNode node -> canReadNode(node.ref());
                    case Instance instance -> canReadService(instance.service());
                    case Check check ->
                        catalog.instance(check.instance())
                                .map(each -> canRead(each.row(), catalog))
                                .orElseGet(() -> canReadNode(check.ref().node()));
                    case KvEntry entry -> allows(KEY, Action.READ, entry.key());
                    case Session session -> owns(session);
                    case PreparedQuery query -> canReadService(query.service());
                    case UserEvent event -> canReadService(event.name());
                    case KvEntry.Value _, KvEntry.LockDelay _ -> false;
                };
    }

    private boolean canReadNode(NodeRef node) {
        return authorizer.hasAny(SERVICE) || allows(NODE, Action.READ, node.name());
    }

    /** The message does not name the service, which the caller may not be allowed to see. */
    public void requireWrite(Instance instance) {
        if (!allows(SERVICE, Action.WRITE, instance.service())) {
            throw denied("write permission on the instance's service");
        }
    }

    public void requireWrite(Check check, Catalog catalog) {
        catalog.instance(check.instance())
                .ifPresentOrElse(
                        instance -> requireWrite(instance.row()),
                        () -> require(NODE, Action.WRITE, check.ref().node().name()));
    }

    /** Host names have a prefix, so that a grant on {@code 10.0.} does not cover {@code 10.0.example.org}. */
    public void requireTarget(Address target) {
        require(
                CHECK_TARGET,
                Action.WRITE,
                IpAddresses.parse(target.host())
                        .map(ip -> new Address(ip.getHostAddress(), target.port()).toString())
                        .orElse("name:" + target));
    }

    private boolean owns(Session session) {
        return authorizer.isUnlimited()
                || (authorizer.hasAny(KEY) && session.owner().equals(Caller.nameOf(caller)));
    }

    public void requireOwner(Session session) {
        if (!owns(session)) {
            throw denied("the session's user, with a permission on " + KEY);
        }
    }

    /** For what runs a program on the node. */
    public void requireOwner() {
        authorizer.owner().ifPresent(problem -> {
            throw denied(
                    problem == AccessProblem.OWNER_REQUIRED
                            ? "the owner's secret, which `meridian access secret` prints"
                            : "the root role");
        });
    }
}
