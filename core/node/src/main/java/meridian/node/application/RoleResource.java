package meridian.node.application;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.base.Bytes;
import meridian.component.HttpException;
import meridian.component.NodeContext;
import meridian.component.api.Change;
import meridian.component.api.Request;
import meridian.component.api.Resource;
import meridian.component.api.ResourceKind;
import meridian.server.Refusal;
import meridian.server.config.Kind;
import meridian.store.Accounts;

/** An application's role, and its user, which has no password. Every application has them. */
record RoleResource(NodeContext node, RoleKind kind) implements Resource<RoleKind.Spec, ResourceKind.NoStatus> {
    private static final String PREFIX = "app-";

    /** Returns the name of the application's user and role. */
    static String accountOf(String application) {
        return PREFIX + application;
    }

    /** Refuses permissions that a file can neither show nor revoke. */
    static void requireNoOtherPermissions(Access access, String application) {
        String account = accountOf(application);
        Refusal.unless(
                access.user(account).stream()
                        .flatMap(user -> user.roles().stream())
                        .allMatch(account::equals),
                "User " + account + " has other roles than its own: revoke them.");
        Refusal.unless(
                permissions(access, account).stream()
                        .noneMatch(each -> each.kind().equals(Permission.KEYS)),
                "Role " + account + " has grants on keys of the default space: revoke them.");
    }

    private static List<Permission> permissions(Access access, String role) {
        return access.role(role).stream()
                .flatMap(found -> found.permissions().stream())
                .toList();
    }

    private static Permission permission(String grant) {
        String[] words = grant.split(" ", 3);
        Action action =
                Action.valueOf(words[0].replace("readwrite", "read_write").toUpperCase(Locale.ROOT));
        Bytes name = Bytes.utf8(words[2].replaceFirst("\\*$", ""));
        return words[2].endsWith("*")
                ? Permission.below(words[1], action, name)
                : Permission.on(words[1], action, name);
    }

    private static String text(Permission permission) {
        return Kind.written(permission.action()).replace("-", "") + " " + permission.kind() + " "
                + (permission.isForAll() ? "*" : permission.name().toUtf8() + (permission.isPrefix() ? "*" : ""));
    }

    @Override
    public Collection<String> names() {
        throw new IllegalStateException("Roles are found only by the name of their application");
    }

    /** It exists once the user has its role, which is the last step of {@link #apply}. */
    @Override
    public Optional<RoleKind.Spec> find(String name) {
        Access access = node.access().state();
        String account = accountOf(name);
        return access.user(account)
                .filter(user -> user.roles().contains(account))
                .map(_ -> new RoleKind.Spec(permissions(access, account).stream()
                        .filter(each -> !each.kind().equals(Permission.KEYS))
                        .map(RoleResource::text)
                        .sorted()
                        .toList()));
    }

    @Override
    public ResourceKind.NoStatus status(Request request, String name) {
        return new ResourceKind.NoStatus();
    }

    /** A grant replaces the one for the same resource, so the application never lacks a permission that it keeps. */
    @Override
    public void apply(Request request, Change<RoleKind.Spec> change) {
        Accounts accounts = node.store().as(request.caller()).accounts();
        Consumer<AccessChange> commit = each -> HttpException.unless(accounts.change(each));
        Access before = node.access().state();
        String account = accountOf(change.name());
        if (before.role(account).isEmpty()) {
            commit.accept(new AccessChange.AddRole(account));
        }
        List<Permission> wanted =
                change.wanted().grants().stream().map(RoleResource::permission).toList();
        wanted.stream()
                .filter(each -> !permissions(before, account).contains(each))
                .forEach(each -> commit.accept(new AccessChange.GrantPermission(account, each)));
        HttpException.unless(accounts.permissionsOf(account)).value().stream()
                .filter(each -> !wanted.contains(each))
                .forEach(each -> commit.accept(
                        new AccessChange.RevokePermission(account, each.kind(), each.name(), each.end())));
        if (before.user(account).isEmpty()) {
            HttpException.unless(accounts.addUser(account, ""));
        }
        if (change.current().isEmpty()) {
            commit.accept(new AccessChange.GrantRole(account, account));
        }
    }

    @Override
    public void delete(Request request, String name) {
        throw new IllegalStateException("Every application file declares its role");
    }
}
