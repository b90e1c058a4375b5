package meridian.access;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import meridian.base.Bytes;

/**
 * An immutable snapshot of users, roles and permissions: a part of the replicated state that is small enough to keep in
 * memory.
 */
public final class Access {
    public static final String ROOT = "root";

    /** The initial state. As in etcd, the first revision is 1. */
    public static final Access EMPTY =
            new Access(false, 1, Bytes.EMPTY, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    private final boolean enabled;
    private final long revision;
    private final Bytes tokenKey;
    private final NavigableMap<String, User> users;
    private final NavigableMap<String, Role> roles;
    private final NavigableMap<String, Token> tokens;

    /** Each user's rights are computed at their first use, possibly by several threads. */
    private final Map<String, Rights> rights = new ConcurrentHashMap<>();

    public Access(
            boolean enabled,
            long revision,
            Bytes tokenKey,
            NavigableMap<String, User> users,
            NavigableMap<String, Role> roles,
            NavigableMap<String, Token> tokens) {
        this.enabled = enabled;
        this.revision = revision;
        this.tokenKey = tokenKey;
        this.users = users;
        this.roles = roles;
        this.tokens = tokens;
    }

    /**
     * @param hash of the password; empty for a user who cannot log in with one
     * @param roles in order
     * @param since the revision at which the password was set
     */
    public record User(String name, String hash, List<String> roles, long since) {
        public User {
            roles = List.copyOf(roles);
        }

        /** Returns its owner at an identity provider; nothing for a local user. */
        public Optional<ExternalId> external() {
            return ExternalId.parse(hash);
        }

        public boolean hasPassword() {
            return !hash.isEmpty() && external().isEmpty();
        }

        boolean isRoot() {
            return roles.contains(ROOT);
        }

        /** Sets a new password at this revision, which invalidates logins with the old one. */
        User withHash(String newHash, long revision) {
            return new User(name, newHash, roles, revision);
        }

        User with(String role) {
            List<String> more = new ArrayList<>(roles);
            more.add(role);
            Collections.sort(more);
            return new User(name, hash, more, since);
        }

        User without(String role) {
            return new User(
                    name,
                    hash,
                    roles.stream().filter(each -> !each.equals(role)).toList(),
                    since);
        }
    }

    /** @param permissions by kind and name */
    public record Role(String name, List<Permission> permissions) {
        public Role {
            permissions = List.copyOf(permissions);
        }

        /** Replaces any earlier permission for the same names. */
        Role with(Permission permission) {
            List<Permission> more =
                    new ArrayList<>(without(permission.kind(), permission.name(), permission.end()).permissions);
            more.add(permission);
            more.sort(Comparator.comparing(Permission::kind).thenComparing(Permission::name));
            return new Role(name, more);
        }

        Role without(String kind, Bytes key, Bytes end) {
            return new Role(
                    name,
                    permissions.stream()
                            .filter(permission -> !permission.concerns(kind, key, end))
                            .toList());
        }
    }

    /** @param hash of the secret */
    public record Token(ApiToken content, Bytes hash) {}

    public boolean enabled() {
        return enabled;
    }

    public long revision() {
        return revision;
    }

    /** Returns the key that signs tokens, which is empty while access control is off. */
    public Bytes tokenKey() {
        return tokenKey;
    }

    public NavigableMap<String, User> users() {
        return Collections.unmodifiableNavigableMap(users);
    }

    public NavigableMap<String, Role> roles() {
        return Collections.unmodifiableNavigableMap(roles);
    }

    /** Returns the API tokens by their ids. */
    public NavigableMap<String, Token> tokens() {
        return Collections.unmodifiableNavigableMap(tokens);
    }

    public Optional<Token> token(String id) {
        return Optional.ofNullable(tokens.get(id));
    }

    public Optional<User> user(String name) {
        return Optional.ofNullable(users.get(name));
    }

    public Optional<Role> role(String name) {
        return Optional.ofNullable(roles.get(name));
    }

    /** Returns whether a user can have the role. The role {@code root} need not be created. */
    public boolean isGrantable(String role) {
        return role.equals(ROOT) || roles.containsKey(role);
    }

    /** Returns the changes that rebuild the same users, roles and permissions from {@link #EMPTY}; tokens are excluded. */
    public List<AccessChange> asChanges() {
        List<AccessChange> changes = new ArrayList<>();
        for (Role role : roles.values()) {
            changes.add(new AccessChange.AddRole(role.name()));
            role.permissions()
                    .forEach(permission -> changes.add(new AccessChange.GrantPermission(role.name(), permission)));
        }
        for (User user : users.values()) {
            changes.add(new AccessChange.AddUser(user.name(), user.hash()));
            user.roles().forEach(role -> changes.add(new AccessChange.GrantRole(user.name(), role)));
        }
        if (enabled) {
            changes.add(new AccessChange.Enable(tokenKey));
        }
        return changes;
    }

    Rights rights(User user) {
        return rights.computeIfAbsent(user.name(), _ -> findRights(user));
    }

    private Rights findRights(User user) {
        List<Permission> all = new ArrayList<>();
        for (String name : user.roles()) {
            role(name).ifPresent(role -> all.addAll(role.permissions()));
        }
        return Rights.of(all);
    }

    /** Returns the next revision, in which access control is on or off. */
    public Access switched(boolean on, Bytes newTokenKey) {
        return new Access(on, revision + 1, newTokenKey, users, roles, tokens);
    }

    /** Returns a copy that authorizes alike, but from which no login can be forged or guessed. It is for child processes. */
    public Access withoutSecrets() {
        NavigableMap<String, User> plainUsers = new TreeMap<>(users);
        plainUsers.replaceAll((_, user) -> user.withHash("", user.since));
        NavigableMap<String, Token> plainTokens = new TreeMap<>(tokens);
        plainTokens.replaceAll((_, token) -> new Token(token.content, Bytes.EMPTY));
        return new Access(enabled, revision, Bytes.EMPTY, plainUsers, roles, plainTokens);
    }

    /** Returns the view for another store, whose key permissions are the permissions of this kind. */
    public Access forKeysOf(String kind) {
        NavigableMap<String, Role> seen = new TreeMap<>(roles);
        seen.replaceAll((name, role) -> new Role(
                name,
                role.permissions().stream()
                        .filter(each -> each.kind().equals(kind))
                        .map(each -> new Permission(
                                each.action() == Permission.Action.ADMIN ? Permission.Action.READ_WRITE : each.action(),
                                each.name(),
                                each.end()))
                        .toList()));
        return new Access(enabled, revision, tokenKey, users, seen, tokens);
    }

    /** Returns the next revision, with changed users. */
    public Access withUsers(Consumer<NavigableMap<String, User>> change) {
        NavigableMap<String, User> changed = new TreeMap<>(users);
        change.accept(changed);
        return new Access(enabled, revision + 1, tokenKey, changed, roles, tokens);
    }

    /** Returns the next revision, without a user and the user's tokens. */
    public Access withoutUser(String name) {
        NavigableMap<String, User> fewer = new TreeMap<>(users);
        fewer.remove(name);
        NavigableMap<String, Token> left = new TreeMap<>(tokens);
        left.values().removeIf(token -> token.content().user().equals(name));
        return new Access(enabled, revision + 1, tokenKey, fewer, roles, left);
    }

    /** Returns the next revision, with changed tokens. */
    public Access withTokens(Consumer<NavigableMap<String, Token>> change) {
        NavigableMap<String, Token> changed = new TreeMap<>(tokens);
        change.accept(changed);
        return new Access(enabled, revision + 1, tokenKey, users, roles, changed);
    }

    /** Returns the next revision, with changed roles. */
    public Access withRoles(Consumer<NavigableMap<String, Role>> change) {
        NavigableMap<String, Role> changed = new TreeMap<>(roles);
        change.accept(changed);
        return new Access(enabled, revision + 1, tokenKey, users, changed, tokens);
    }

    /** Returns the next revision, without a role, which is also revoked from all users. */
    public Access withoutRole(String name) {
        NavigableMap<String, User> fewer = new TreeMap<>(users);
        fewer.replaceAll((_, user) -> user.without(name));
        NavigableMap<String, Role> left = new TreeMap<>(roles);
        left.remove(name);
        return new Access(enabled, revision + 1, tokenKey, fewer, left, tokens);
    }
}
