package meridian.node.access;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.PERMISSION_DENIED;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.ApiToken;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.api.Denials;
import meridian.api.Endpoints;
import meridian.api.Request;
import meridian.api.StoreReplies;
import meridian.api.TokenApi;
import meridian.component.NodeContext;
import meridian.component.ResourceKinds;
import meridian.component.SingleSignOn;
import meridian.server.Refusal;
import meridian.store.Accounts;
import meridian.store.Reply;

/**
 * Serves users, roles and tokens. All changes go to the store as those of the caller, so the store authorizes them again when it applies
 * them.
 */
public record AccessApi(NodeContext node) {
    private static final long TOKEN_SECONDS = Duration.ofDays(90).toSeconds();
    private static final long TOKEN_SECONDS_MAX = Duration.ofDays(36_525).toSeconds();

    public void register() {
        AuditReader.register(node);
        node.api().serve(new UserResource(this));
        node.api().serve(new RoleResource(this));
        Endpoints root = node.api().forRoot();
        root.read(UserKind.GRANT, (request, body) -> grantRole(request, body.name(), body.role()));
        root.read(UserKind.REVOKE, (request, body) -> revokeRole(request, body.name(), body.role()));
        root.read(RoleKind.GRANT, (request, body) -> grant(request, body.name(), requireValid(body.grant())));
        root.read(
                RoleKind.REVOKE,
                (request, body) -> revoke(
                        request,
                        body.name(),
                        new RoleKind.NewGrant(body.name(), "read", body.resource(), body.prefix(), body.on())
                                .grant()
                                .permission()));
        Endpoints all = node.api().forAllUsers();
        all.read(TokenApi.CREATE, this::createToken);
        all.read(TokenApi.LIST, (request, filter) -> {
            String user = Objects.requireNonNullElse(filter.of(), request.user().isUnlimited() ? "" : request.owner());
            return call(request, user, accounts -> accounts.tokens(user)).toArray(ApiToken[]::new);
        });
        all.read(
                TokenApi.DELETE,
                (request, id) -> commit(request, "Tokens/delete", id, new AccessChange.RevokeToken(id)));
    }

    Access state() {
        return node.access().state();
    }

    /** Refuses a change that the user's next login would undo, or that would outlast the user's account at the provider. */
    void requireLocal(String user) {
        state().user(user).flatMap(Access.User::external).ifPresent(owner -> {
            throw new Refusal(
                    REFUSED,
                    "User " + user + " belongs to the identity provider " + owner.provider()
                            + ". Its roles come from that provider's rules, and its credentials from `meridian login`.");
        });
    }

    static Optional<String> nameProblem(String name) {
        return Optional.of("a name has no control characters, and is not just dots")
                .filter(_ -> name.matches("(?s)\\.+|.*\\p{Cc}.*"));
    }

    public static Optional<String> changeDenial(Authorizer user) {
        return Denials.ofOwner(user, "changing users and roles");
    }

    /** Sends a request to the store, and audits a denial. */
    public <T> T call(Request request, String target, Function<Accounts, CompletableFuture<Reply<T>>> call) {
        try {
            return StoreReplies.await(
                            call.apply(node.store().as(request.caller()).accounts()))
                    .value();
        } catch (Refusal e) {
            if (e.code() == PERMISSION_DENIED) {
                request.require(target, Optional.of("Permission denied. " + e.getMessage()));
            }
            throw e;
        }
    }

    public boolean commit(Request request, String action, String target, AccessChange change) {
        request.audited(action, target, () -> call(request, target, accounts -> accounts.change(change)));
        return true;
    }

    public boolean grantRole(Request request, String user, String role) {
        requireLocal(user);
        return commit(request, "Users/grant", user + ": " + role, new AccessChange.GrantRole(user, role));
    }

    boolean revokeRole(Request request, String user, String role) {
        requireLocal(user);
        return commit(request, "Users/revoke", user + ": " + role, new AccessChange.RevokeRole(user, role));
    }

    private boolean grant(Request request, String role, Permission permission) {
        return commit(
                request,
                "Roles/grant",
                role + ": " + RoleKind.Grant.of(permission),
                new AccessChange.GrantPermission(role, permission));
    }

    private boolean revoke(Request request, String role, Permission permission) {
        return commit(
                request,
                "Roles/revoke",
                role + ": " + permission.kind() + " "
                        + RoleKind.Grant.of(permission).names(),
                new AccessChange.RevokePermission(role, permission.kind(), permission.name(), permission.end()));
    }

    /** Refuses a grant that would have no effect. */
    Permission requireValid(RoleKind.Grant grant) {
        ResourceKinds kinds = ResourceKinds.of(node.report().components().stream());
        Permission permission = grant.permission();
        Refusal.unless(kinds.contains(grant.on()), INVALID, "Unknown resource kind; the kinds are " + kinds + ".");
        Refusal.unless(
                !grant.on().equals(Permission.KEYS) || permission.action() != Permission.Action.ADMIN,
                INVALID,
                "Keys support only read, write or readwrite.");
        Refusal.unless(permission.isValid(), INVALID, "The grant covers no name: give one, or a prefix.");
        return permission;
    }

    /** Returns a role's grants; none if it does not exist. */
    public List<RoleKind.Grant> grantsOf(String role) {
        return permissionsOf(role).map(RoleKind.Grant::of).toList();
    }

    private Stream<Permission> permissionsOf(String role) {
        return state().role(role).stream().flatMap(found -> found.permissions().stream());
    }

    /**
     * Creates the role if necessary, and makes the changes from the current grants to the wanted ones. A grant replaces the one for the same names, so the role never lacks
     * a permission that it keeps. Grants are compared as text, so that an unchanged one on a binary key stays as it is.
     */
    public void setGrants(Request request, String role, List<RoleKind.Grant> current, List<RoleKind.Grant> wanted) {
        if (state().role(role).isEmpty()) {
            call(request, role, accounts -> accounts.change(new AccessChange.AddRole(role)));
        }
        Set<RoleKind.Grant> before = Set.copyOf(current);
        wanted.stream().filter(each -> !before.contains(each)).forEach(each -> grant(request, role, each.permission()));
        StoreReplies.await(node.group().catchUp());
        Set<RoleKind.Grant> kept = Set.copyOf(wanted);
        permissionsOf(role)
                .filter(each -> before.contains(RoleKind.Grant.of(each)) && !kept.contains(RoleKind.Grant.of(each)))
                .forEach(each -> revoke(request, role, each));
    }

    private ApiToken.Issued createToken(Request request, TokenApi.NewToken wanted) {
        String user = Objects.requireNonNullElse(wanted.user(), request.owner());
        Refusal.unless(!user.isEmpty(), INVALID, "Name the token's user, or log in.");
        Optional<SingleSignOn> session = SingleSignOn.ofSession(node, request.caller());
        request.require(
                user,
                Optional.of(
                                "Permission denied: a token cannot create another. Log in with a password, a certificate or `meridian login`.")
                        .filter(_ -> request.caller() instanceof Caller.Token
                                && session.isEmpty()
                                && !request.user().isOpen()));
        String title = Objects.requireNonNullElse(wanted.title(), "");
        long seconds = Objects.requireNonNullElse(wanted.ttlSeconds(), TOKEN_SECONDS);
        Refusal.unless(
                seconds >= 0 && seconds <= TOKEN_SECONDS_MAX,
                INVALID,
                "A token lives up to 100 years, or with 0 for ever.");
        Duration life = Duration.ofSeconds(seconds);
        return request.audited("Tokens/create", (user + ": " + title).strip(), () -> {
            if (session.isPresent() && user.equals(request.owner())) {
                return session.get().createToken(request.caller(), title, life);
            }
            if (!user.equals(request.owner())) {
                request.requireRoot(user);
            }
            requireLocal(user);
            // The store cannot tell the token of a session from an API token, and would refuse it.
            return session.isPresent()
                    ? StoreReplies.await(node.store().accounts().createToken(user, title, life))
                            .value()
                    : call(request, user, accounts -> accounts.createToken(user, title, life));
        });
    }
}
