package meridian.store;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.AccessProblem;
import meridian.access.ApiToken;
import meridian.access.ApiTokens;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Randomness;
import meridian.store.apply.StoreAuthorizer;

/** Users and roles, as one caller may see and change them. */
final class ReplicatedAccounts implements Accounts {
    private static final int KEY_BYTES = 32;

    private final ReplicatedStore store;
    private final Reader reader;
    private final Logins logins;
    private final Randomness randomness;
    private final Caller caller;

    ReplicatedAccounts(ReplicatedStore store, Reader reader, Logins logins, Randomness randomness, Caller caller) {
        this.store = store;
        this.reader = reader;
        this.logins = logins;
        this.randomness = randomness;
        this.caller = caller;
    }

    @Override
    public CompletableFuture<Reply<Long>> change(AccessChange change) {
        // Checked before the log, which does not record whether the caller had the owner's secret.
        return logins.tokens().hasOwnerSecret()
                ? store.ifAllowed(authorizer -> authorizer.changeAsOwner(change), () -> store.changeAccess(change))
                : store.changeAccess(change);
    }

    @Override
    public CompletableFuture<Reply<Long>> enable() {
        ByteWriter key = new ByteWriter(KEY_BYTES);
        while (key.length() < KEY_BYTES) {
            key.u64(randomness.nextLong());
        }
        return change(new AccessChange.Enable(Bytes.wrap(key.toArray())));
    }

    @Override
    public CompletableFuture<Reply<Long>> addUser(String name, String password) {
        return hashed(password, hash -> new AccessChange.AddUser(name, hash));
    }

    @Override
    public CompletableFuture<Reply<Long>> changePassword(String name, String password) {
        return hashed(password, hash -> new AccessChange.ChangePassword(name, hash));
    }

    @Override
    public CompletableFuture<Reply<ApiToken.Issued>> createToken(String user, String title, Duration timeToLive) {
        ApiToken.Issued issued = logins.apiTokens().create(user, title, timeToLive);
        return change(new AccessChange.CreateToken(issued.token(), ApiTokens.hash(issued.secret())))
                .thenApply(reply -> reply.map(_ -> issued));
    }

    @Override
    public CompletableFuture<Reply<List<ApiToken>>> tokens(String user) {
        return request(
                authorizer -> user.isEmpty() ? authorizer.admin() : authorizer.viewUser(user),
                access -> access.tokens().values().stream()
                        .map(Access.Token::content)
                        .filter(token -> user.isEmpty() || token.user().equals(user))
                        .toList());
    }

    /** Checks the permission first, because hashing is expensive; the check at apply time is authoritative. */
    private CompletableFuture<Reply<Long>> hashed(String password, Function<String, AccessChange> change) {
        return store.ifAllowed(
                StoreAuthorizer::admin,
                () -> logins.passwords().hash(password).thenCompose(hash -> change(change.apply(hash))));
    }

    @Override
    public CompletableFuture<Reply<Status>> status() {
        return request(StoreAuthorizer::admin, access -> new Status(access.enabled(), access.revision()));
    }

    @Override
    public CompletableFuture<Reply<Boolean>> mayUse(Permission.Action action, KeyRange range, long lease) {
        return may(authorizer -> authorizer.use(action, range, lease));
    }

    private CompletableFuture<Reply<Boolean>> may(Function<StoreAuthorizer, Optional<StoreError>> need) {
        // Skipped until this node learns that access control is on: a disabled feature should cost nothing.
        return store.requiresLogin() ? request(need, _ -> true) : CompletableFuture.completedFuture(reader.done(true));
    }

    @Override
    public CompletableFuture<Reply<List<String>>> users() {
        return request(
                StoreAuthorizer::admin, access -> List.copyOf(access.users().keySet()));
    }

    @Override
    public CompletableFuture<Reply<List<String>>> rolesOf(String user) {
        return find(
                authorizer -> authorizer.viewUser(user),
                access -> access.user(user).map(Access.User::roles),
                AccessProblem.USER_NOT_FOUND);
    }

    @Override
    public CompletableFuture<Reply<List<String>>> roles() {
        return request(
                StoreAuthorizer::admin, access -> List.copyOf(access.roles().keySet()));
    }

    @Override
    public CompletableFuture<Reply<List<Permission>>> permissionsOf(String role) {
        return find(
                authorizer -> authorizer.viewRole(role),
                access -> access.role(role).map(ReplicatedAccounts::permissions),
                AccessProblem.ROLE_NOT_FOUND);
    }

    private static List<Permission> permissions(Access.Role role) {
        return role.name().equals(Access.ROOT) ? List.of(Permission.EVERYTHING) : role.permissions();
    }

    private <T> CompletableFuture<Reply<T>> request(
            Function<StoreAuthorizer, Optional<StoreError>> need, Function<Access, T> question) {
        return find(need, question.andThen(Optional::of), AccessProblem.PERMISSION_DENIED);
    }

    private <T> CompletableFuture<Reply<T>> find(
            Function<StoreAuthorizer, Optional<StoreError>> need,
            Function<Access, Optional<T>> question,
            AccessProblem ifAbsent) {
        return reader.linearizable(
                true,
                view -> need.apply(view.authorizer(caller))
                        .<Reply<T>>map(Reply.Refused::new)
                        .orElseGet(() -> question.apply(view.access())
                                .<Reply<T>>map(response -> new Reply.Done<>(response, Reader.header(view)))
                                .orElseGet(() -> new Reply.Refused<>(new StoreError.AccessRefused(ifAbsent)))));
    }

    @Override
    public CompletableFuture<Reply<String>> login(String name, String password, String from) {
        return logins.login(name, password, from);
    }

    @Override
    public CompletableFuture<Reply<Caller>> identify(String token) {
        return logins.identify(token);
    }
}
