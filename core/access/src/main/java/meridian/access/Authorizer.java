package meridian.access;

import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;

/**
 * The single place for authorization decisions. It belongs to one state, and is called where the operation is executed,
 * so no operation uses a revoked permission. Each method returns the reason for a denial.
 */
public final class Authorizer {
    private final Access access;
    private final Caller caller;

    public Authorizer(Access access, Caller caller) {
        this.access = access;
        this.caller = caller;
    }

    /** Returns the authorizer for a caller that was identified earlier. If its API token has expired since, it is unauthenticated. */
    public static Authorizer at(long unixMillis, Access access, Caller caller) {
        boolean expired = caller instanceof Caller.Token(String _, String id)
                && access.token(id)
                        .filter(token -> token.content().hasEnded(unixMillis))
                        .isPresent();
        return new Authorizer(access, expired ? Caller.UNAUTHENTICATED : caller);
    }

    /** Requires a login. */
    public Optional<AccessProblem> login() {
        if (isOpen()) {
            return Optional.empty();
        }
        return switch (caller) {
            case Caller.Node() -> Optional.empty();
            case Caller.Anonymous(), Caller.Owner() -> Optional.of(AccessProblem.LOGIN_REQUIRED);
            case Caller.Unauthenticated() ->
                Optional.of(access.enabled() ? AccessProblem.LOGIN_REQUIRED : AccessProblem.NOT_ENABLED);
            case Caller.User _, Caller.Token _ ->
                user().isPresent() ? Optional.empty() : Optional.of(AccessProblem.INVALID_TOKEN);
            case Caller.Certified _ ->
                user().isPresent() ? Optional.empty() : Optional.of(AccessProblem.LOGIN_REQUIRED);
        };
    }

    /** Requires the root role. */
    public Optional<AccessProblem> admin() {
        return login().or(() -> isUnlimited() ? Optional.empty() : denied());
    }

    /**
     * Authorizes a request that runs code on a node, names one of its files, or leads to either. It requires the root role also while
     * access control is off; the owner's secret and root's certificate then stand for that role.
     */
    public Optional<AccessProblem> owner() {
        boolean isOwner = caller instanceof Caller.Node
                || caller instanceof Caller.Owner
                || caller.equals(new Caller.Certified(Access.ROOT))
                || isAdmin();
        return admin().or(() -> isOwner ? Optional.empty() : Optional.of(AccessProblem.OWNER_REQUIRED));
    }

    /** Authorizes like {@link #use}, but requires {@link #owner} or a grant even while access control is off. */
    public Optional<AccessProblem> useProtected(String kind, Permission.Action action, KeyRange names) {
        return use(kind, action, names).or(() -> rights().allow(kind, action, names) ? Optional.empty() : owner());
    }

    /** @param names all of them */
    public Optional<AccessProblem> use(String kind, Permission.Action action, KeyRange names) {
        if (isOpen()) {
            return Optional.empty();
        }
        return login().or(() -> isAdmin() || rights().allow(kind, action, names) ? Optional.empty() : denied());
    }

    public Optional<AccessProblem> use(String kind, Permission.Action action, Bytes name) {
        return use(kind, action, KeyRange.single(name));
    }

    /** Returns whether the caller has any permission on resources of this kind. */
    public boolean hasAny(String kind) {
        return isUnlimited() || rights().hasAny(kind);
    }

    /** Returns whether a role of the user grants anything at all. */
    public boolean hasAnyPermission() {
        return isUnlimited()
                || user().stream()
                        .flatMap(user -> user.roles().stream())
                        .flatMap(role -> access.role(role).stream())
                        .anyMatch(role -> !role.permissions().isEmpty());
    }

    /** Returns the names of the user's roles, or none if the caller is no valid user. */
    public List<String> roles() {
        return user().map(Access.User::roles).orElse(List.of());
    }

    /** Requires any role. */
    public Optional<AccessProblem> anyRole() {
        return login().or(() ->
                isOpen() || user().filter(user -> !user.roles().isEmpty()).isPresent() ? Optional.empty() : denied());
    }

    /** Users may read their own account. */
    public Optional<AccessProblem> viewUser(String name) {
        return login().or(() -> user().map(Access.User::name).equals(Optional.of(name)) ? Optional.empty() : admin());
    }

    /** Users may read their own roles. */
    public Optional<AccessProblem> viewRole(String role) {
        return login().or(() ->
                user().map(Access.User::roles).orElse(List.of()).contains(role) ? Optional.empty() : admin());
    }

    public Optional<AccessProblem> change(AccessChange change) {
        return switch (change) {
            case AccessChange.CreateToken create -> createToken(create.token().user());
            case AccessChange.RevokeToken(String id) ->
                access.token(id).map(token -> viewUser(token.content().user())).orElseGet(this::admin);
            case AccessChange.Enable _,
                    AccessChange.Disable _,
                    AccessChange.ReplaceTokenKey _,
                    AccessChange.AddUser _,
                    AccessChange.DeleteUser _,
                    AccessChange.ChangePassword _,
                    AccessChange.GrantRole _,
                    AccessChange.RevokeRole _,
                    AccessChange.AddRole _,
                    AccessChange.DeleteRole _,
                    AccessChange.GrantPermission _,
                    AccessChange.RevokePermission _,
                    AccessChange.RenewToken _,
                    AccessChange.SetExternalUser _ -> admin();
        };
    }

    /** Authorizes the creation of an API token. A token cannot create another: a stolen token could otherwise outlive its expiry. */
    private Optional<AccessProblem> createToken(String user) {
        return caller instanceof Caller.Token && !isOpen() ? login().or(Authorizer::denied) : viewUser(user);
    }

    /** Returns whether no authentication is required. */
    public boolean isOpen() {
        return caller instanceof Caller.Node || (!access.enabled() && !(caller instanceof Caller.Unauthenticated));
    }

    /** Returns whether the caller has all permissions. */
    public boolean isUnlimited() {
        return isOpen() || isAdmin();
    }

    private boolean isAdmin() {
        return user().map(Access.User::isRoot).orElse(false);
    }

    private Rights rights() {
        return user().map(access::rights).orElse(Rights.NONE);
    }

    /** Returns the caller's user, if the credentials are still valid. */
    private Optional<Access.User> user() {
        return switch (caller) {
            case Caller.User(String name, long since) -> access.user(name).filter(user -> user.since() == since);
            case Caller.Token(String name, String id) ->
                access.token(id)
                        .filter(token -> token.content().user().equals(name))
                        .flatMap(_ -> access.user(name));
            case Caller.Certified(String name) -> access.user(name);
            case Caller.Node(), Caller.Owner(), Caller.Anonymous(), Caller.Unauthenticated() -> Optional.empty();
        };
    }

    private static Optional<AccessProblem> denied() {
        return Optional.of(AccessProblem.PERMISSION_DENIED);
    }
}
