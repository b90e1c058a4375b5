package meridian.access;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;

/**
 * Users, roles and permissions as modified by the commands of one entry. Refuses and ignores the same changes as etcd.
 */
public final class AccessOverlay {
    /** Tokens are kept in memory. The limit must be the same on all nodes, so it is not configurable. */
    public static final int TOKENS_PER_USER_MAX = 100;

    public static final int TOKEN_TITLE_MAX = 128;

    private final Access before;
    private Access now;

    public AccessOverlay(Access before) {
        this.before = before;
        this.now = before;
    }

    public Access now() {
        return now;
    }

    /** Adopts the other state if it is newer. Returns the effective revision. */
    public long adopt(Access other) {
        if (other.revision() > now.revision()) {
            now = other;
        }
        return now.revision();
    }

    public boolean hasChanged() {
        return now != before;
    }

    /** Applies the change; returns the error, or empty on success. */
    public Optional<AccessProblem> change(AccessChange change) {
        return switch (change) {
            case AccessChange.Enable(Bytes tokenKey) -> enable(tokenKey);
            case AccessChange.ReplaceTokenKey(Bytes tokenKey) ->
                now.enabled() ? done(now.switched(true, tokenKey)) : Optional.empty();
            case AccessChange.Disable() -> disable();
            case AccessChange.AddUser(String name, String hash) -> addUser(name, hash);
            case AccessChange.DeleteUser(String name) -> deleteUser(name);
            case AccessChange.ChangePassword(String name, String hash) -> changePassword(name, hash);
            case AccessChange.GrantRole(String user, String role) -> grantRole(user, role);
            case AccessChange.RevokeRole(String user, String role) -> revokeRole(user, role);
            case AccessChange.AddRole(String name) -> addRole(name);
            case AccessChange.DeleteRole(String name) -> deleteRole(name);
            case AccessChange.GrantPermission(String role, Permission permission) -> grant(role, permission);
            case AccessChange.RevokePermission(String role, String kind, Bytes name, Bytes end) ->
                revoke(role, kind, name, end);
            case AccessChange.CreateToken(ApiToken token, Bytes hash) -> createToken(new Access.Token(token, hash));
            case AccessChange.RevokeToken(String id) -> revokeToken(id);
            case AccessChange.RenewToken(String id, long expiresMillis) -> renewToken(id, expiresMillis);
            case AccessChange.SetExternalUser wanted -> setExternalUser(wanted);
        };
    }

    private Optional<AccessProblem> enable(Bytes tokenKey) {
        if (now.enabled()) {
            return Optional.empty();
        }
        Optional<Access.User> root = now.user(Access.ROOT);
        if (root.isEmpty()) {
            return Optional.of(AccessProblem.ROOT_USER_MISSING);
        }
        return root.get().isRoot() ? done(now.switched(true, tokenKey)) : Optional.of(AccessProblem.ROOT_ROLE_MISSING);
    }

    private Optional<AccessProblem> disable() {
        return now.enabled() ? done(now.switched(false, Bytes.EMPTY)) : Optional.empty();
    }

    private Optional<AccessProblem> addUser(String name, String hash) {
        if (name.isEmpty()) {
            return Optional.of(AccessProblem.USER_NAME_EMPTY);
        }
        if (now.user(name).isPresent()) {
            return Optional.of(AccessProblem.USER_EXISTS);
        }
        Access.User added = new Access.User(name, hash, List.of(), now.revision() + 1);
        return done(now.withUsers(users -> users.put(name, added)));
    }

    private Optional<AccessProblem> deleteUser(String name) {
        if (now.enabled() && name.equals(Access.ROOT)) {
            return Optional.of(AccessProblem.INVALID_MANAGEMENT);
        }
        return now.user(name).isEmpty() ? Optional.of(AccessProblem.USER_NOT_FOUND) : done(now.withoutUser(name));
    }

    private Optional<AccessProblem> changePassword(String name, String hash) {
        Optional<Access.User> user = now.user(name);
        if (user.flatMap(Access.User::external).isPresent()) {
            return Optional.of(AccessProblem.INVALID_MANAGEMENT);
        }
        return user.isEmpty()
                ? Optional.of(AccessProblem.USER_NOT_FOUND)
                : replace(user.get().withHash(hash, now.revision() + 1));
    }

    private Optional<AccessProblem> grantRole(String name, String role) {
        Optional<Access.User> user = now.user(name);
        if (user.isEmpty()) {
            return Optional.of(AccessProblem.USER_NOT_FOUND);
        }
        if (!now.isGrantable(role)) {
            return Optional.of(AccessProblem.ROLE_NOT_FOUND);
        }
        return user.get().roles().contains(role)
                ? Optional.empty()
                : replace(user.get().with(role));
    }

    private Optional<AccessProblem> revokeRole(String name, String role) {
        if (now.enabled() && name.equals(Access.ROOT) && role.equals(Access.ROOT)) {
            return Optional.of(AccessProblem.INVALID_MANAGEMENT);
        }
        Optional<Access.User> user = now.user(name);
        if (user.isEmpty()) {
            return Optional.of(AccessProblem.USER_NOT_FOUND);
        }
        return user.get().roles().contains(role)
                ? replace(user.get().without(role))
                : Optional.of(AccessProblem.ROLE_NOT_GRANTED);
    }

    private Optional<AccessProblem> addRole(String name) {
        if (name.isEmpty()) {
            return Optional.of(AccessProblem.ROLE_NAME_EMPTY);
        }
        return now.role(name).isPresent()
                ? Optional.of(AccessProblem.ROLE_EXISTS)
                : replace(new Access.Role(name, List.of()));
    }

    private Optional<AccessProblem> deleteRole(String name) {
        if (now.enabled() && name.equals(Access.ROOT)) {
            return Optional.of(AccessProblem.INVALID_MANAGEMENT);
        }
        return now.role(name).isEmpty() ? Optional.of(AccessProblem.ROLE_NOT_FOUND) : done(now.withoutRole(name));
    }

    private Optional<AccessProblem> grant(String name, Permission permission) {
        Optional<Access.Role> role = now.role(name);
        if (role.isEmpty()) {
            return Optional.of(AccessProblem.ROLE_NOT_FOUND);
        }
        return permission.isValid()
                ? replace(role.get().with(permission))
                : Optional.of(AccessProblem.PERMISSION_NOT_GIVEN);
    }

    private Optional<AccessProblem> revoke(String name, String kind, Bytes key, Bytes end) {
        Optional<Access.Role> role = now.role(name);
        if (role.isEmpty()) {
            return Optional.of(AccessProblem.ROLE_NOT_FOUND);
        }
        return role.get().permissions().stream().anyMatch(permission -> permission.concerns(kind, key, end))
                ? replace(role.get().without(kind, key, end))
                : Optional.of(AccessProblem.PERMISSION_NOT_GRANTED);
    }

    /** Also removes the user's tokens that have expired by the new token's creation time. */
    private Optional<AccessProblem> createToken(Access.Token token) {
        ApiToken content = token.content();
        if (now.user(content.user()).isEmpty()) {
            return Optional.of(AccessProblem.USER_NOT_FOUND);
        }
        if (content.title().length() > TOKEN_TITLE_MAX) {
            return Optional.of(AccessProblem.TOKEN_TITLE_TOO_LONG);
        }
        List<String> ended = tokensOf(content.user())
                .filter(each -> each.hasEnded(content.createdMillis()))
                .map(ApiToken::id)
                .toList();
        if (tokensOf(content.user()).count() - ended.size() >= TOKENS_PER_USER_MAX) {
            return Optional.of(AccessProblem.TOO_MANY_TOKENS);
        }
        return done(now.withTokens(tokens -> {
            ended.forEach(tokens::remove);
            tokens.put(content.id(), token);
        }));
    }

    private Stream<ApiToken> tokensOf(String user) {
        return now.tokens().values().stream()
                .map(Access.Token::content)
                .filter(token -> token.user().equals(user));
    }

    private Optional<AccessProblem> revokeToken(String id) {
        return now.token(id).isEmpty()
                ? Optional.of(AccessProblem.TOKEN_NOT_FOUND)
                : done(now.withTokens(tokens -> tokens.remove(id)));
    }

    private Optional<AccessProblem> renewToken(String id, long expiresMillis) {
        Optional<Access.Token> token = now.token(id);
        if (token.isEmpty()) {
            return Optional.of(AccessProblem.TOKEN_NOT_FOUND);
        }
        Access.Token renewed = new Access.Token(
                token.get().content().withExpiry(expiresMillis), token.get().hash());
        return done(now.withTokens(tokens -> tokens.put(id, renewed)));
    }

    private Optional<AccessProblem> setExternalUser(AccessChange.SetExternalUser wanted) {
        Optional<Access.User> current = now.user(wanted.name());
        if (current.isPresent() && !current.get().external().equals(Optional.of(wanted.owner()))) {
            return Optional.of(AccessProblem.USER_EXISTS);
        }
        List<String> roles = wanted.roles().stream()
                .filter(now::isGrantable)
                .distinct()
                .sorted()
                .toList();
        Access.User user = new Access.User(
                wanted.name(),
                wanted.owner().encode(),
                roles,
                current.map(Access.User::since).orElse(now.revision() + 1));
        return current.equals(Optional.of(user)) ? Optional.empty() : replace(user);
    }

    private Optional<AccessProblem> replace(Access.User user) {
        return done(now.withUsers(users -> users.put(user.name(), user)));
    }

    private Optional<AccessProblem> replace(Access.Role role) {
        return done(now.withRoles(roles -> roles.put(role.name(), role)));
    }

    private Optional<AccessProblem> done(Access next) {
        now = next;
        return Optional.empty();
    }
}
