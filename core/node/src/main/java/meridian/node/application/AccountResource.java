package meridian.node.application;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.api.Change;
import meridian.api.Denials;
import meridian.api.Releases;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceKind;
import meridian.component.NodeContext;
import meridian.node.access.AccessApi;
import meridian.node.access.RoleKind;
import meridian.server.Refusal;

/** An application's role, and its user, which has no password. Every application has them, and may have a second pair that deploys it. */
record AccountResource(NodeContext node, AccountKind kind)
        implements Resource<AccountKind.Spec, ResourceKind.NoStatus> {

    /** Returns the name of the user and the role that may deploy the application. */
    static String deployerOf(String application) {
        return "deploy-" + application;
    }

    /** Refuses permissions that a file can neither show nor revoke. */
    static void requireNoOtherPermissions(Access access, String application) {
        String account = ApplicationFile.accountOf(application);
        Refusal.unless(
                access.user(account).stream()
                        .flatMap(user -> user.roles().stream())
                        .allMatch(account::equals),
                REFUSED,
                "User " + account + " has other roles than its own: revoke them.");
        Refusal.unless(
                permissions(access, account).stream()
                        .noneMatch(each -> each.kind().equals(Permission.KEYS)),
                REFUSED,
                "Role " + account + " has grants on keys of the default space: revoke them.");
    }

    private static List<Permission> permissions(Access access, String role) {
        return access.role(role).stream()
                .flatMap(found -> found.permissions().stream())
                .toList();
    }

    private static RoleKind.Grant parse(String grant) {
        String[] words = grant.split(" ", 3);
        return new RoleKind.Grant(words[0], words[1], words[2].replaceFirst("\\*$", ""), words[2].endsWith("*"), "");
    }

    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        return use.isRead() ? Denials.ofRoot(user) : AccessApi.changeDenial(user);
    }

    @Override
    public Collection<String> names() {
        throw new IllegalStateException("Roles are found only by the name of their application");
    }

    /** It exists once the user has its role, which is the last step of {@link #apply}. */
    @Override
    public Optional<AccountKind.Spec> find(String name) {
        Access access = node.access().state();
        String account = ApplicationFile.accountOf(name);
        return access.user(account)
                .filter(user -> user.roles().contains(account))
                .map(_ -> new AccountKind.Spec(permissions(access, account).stream()
                        .filter(each -> !each.kind().equals(Permission.KEYS))
                        .map(each -> RoleKind.Grant.of(each).toString())
                        .sorted()
                        .toList()));
    }

    @Override
    public ResourceKind.NoStatus status(Request request, String name) {
        return new ResourceKind.NoStatus();
    }

    @Override
    public void apply(Request request, Change<AccountKind.Spec> change) {
        AccessApi access = new AccessApi(node);
        String account = ApplicationFile.accountOf(change.name());
        access.setGrants(
                request,
                account,
                access.grantsOf(account),
                change.wanted().grants().stream().map(AccountResource::parse).toList());
        if (node.access().state().user(account).isEmpty()) {
            access.call(request, account, accounts -> accounts.addUser(account, ""));
        }
        if (change.current().isEmpty()) {
            access.grantRole(request, account, account);
        }
    }

    /** Keeps the grants that root has added. */
    void createDeployer(Request request, String application) {
        AccessApi access = new AccessApi(node);
        String account = deployerOf(application);
        Optional<Access.User> user = node.access().state().user(account);
        Refusal.unless(
                user.stream().flatMap(each -> each.roles().stream()).allMatch(account::equals),
                REFUSED,
                "User " + account + " has other roles than its own: revoke them.");
        access.setGrants(
                request, account, List.of(), List.of(parse("readwrite " + Releases.PERMISSION + " " + application)));
        if (user.isEmpty()) {
            access.call(request, account, accounts -> accounts.addUser(account, ""));
        }
        if (user.filter(each -> !each.roles().isEmpty()).isEmpty()) {
            access.grantRole(request, account, account);
        }
    }

    /** Deletes the users of the application, and so their tokens, and its roles. */
    @Override
    public void delete(Request request, String name) {
        AccessApi access = new AccessApi(node);
        for (String account : List.of(ApplicationFile.accountOf(name), deployerOf(name))) {
            if (node.access().state().user(account).isPresent()) {
                access.commit(request, "Users/delete", account, new AccessChange.DeleteUser(account));
            }
            if (node.access().state().role(account).isPresent()) {
                access.commit(request, "Roles/delete", account, new AccessChange.DeleteRole(account));
            }
        }
    }
}
