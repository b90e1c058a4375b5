package meridian.component;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Access;
import meridian.access.AccessProblem;
import meridian.access.ApiTokens;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Tokens;
import meridian.base.Clock;
import meridian.store.Accounts;
import meridian.store.GroupControl;
import meridian.store.Reply;
import meridian.store.StoreError;

/**
 * Authentication and authorization for protocols with long-lived connections. A connection keeps the {@link Caller} of its
 * login, not a user name, and has each request authorized. So a revoked token, a changed password or a deleted user takes
 * effect as soon as this node has applied the change.
 */
public final class AccessControl {
    private final GroupControl store;
    private final Clock clock;

    AccessControl(GroupControl store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    /** Decides by the users and roles that this node has applied. Never blocks. */
    public Authorizer authorizer(Caller caller) {
        // Only tokens expire, and the cache calls this for each command.
        return caller instanceof Caller.Token
                ? Authorizer.at(clock.unixMillis(), store.access(), caller)
                : new Authorizer(store.access(), caller);
    }

    /** The users and roles that this node has applied. */
    public Access state() {
        return store.access();
    }

    /** @param listener is called on the thread that applies the log, and must not block */
    public void onChange(Runnable listener) {
        store.onAccessChange(listener);
    }

    private boolean isExpired(Access.Token token) {
        return token.content().hasEnded(clock.unixMillis());
    }

    /** Changes whenever a decision may have changed, so that open connections need only be checked again then. */
    public Version version() {
        Access access = store.access();
        return new Version(
                access.revision(),
                access.tokens().values().stream().filter(this::isExpired).count());
    }

    public record Version(long revision, long expiredTokens) {}

    /** Completes with true once this node has applied all earlier changes of users and roles. */
    public CompletableFuture<Boolean> catchUp() {
        return store.catchUp().handle((reply, _) -> reply instanceof Reply.Done<Boolean>);
    }

    /**
     * While access control is off, every login succeeds and proves nothing: the result is {@link Caller#ANONYMOUS}, or {@link Caller#OWNER} for the owner's secret.
     *
     * @param name may be empty if the secret is a token
     * @param secret a password or a token
     * @param host the client's IP address, by which failed logins are counted
     * @return empty if the credentials are refused. It fails if this node cannot check them now. The client must not be told
     *     then that they are wrong, since many clients do not try again after that.
     */
    public CompletableFuture<Optional<Caller>> login(String name, String secret, String host) {
        Accounts accounts = store.store().accounts();
        return accounts.identify(secret).thenCompose(asToken -> {
            Optional<Caller> caller = valid(asToken, name);
            return caller.isPresent()
                    ? CompletableFuture.completedFuture(caller)
                    : accounts.login(name, secret, host).thenCompose(login -> identify(login, name));
        });
    }

    /** The user of a valid API token, by the state that this node has applied. Never blocks. */
    public Optional<Access.User> userOf(String apiToken) {
        Access access = store.access();
        return ApiTokens.read(apiToken, access, clock) instanceof Tokens.Reading.Valid(Caller caller)
                ? access.user(Caller.nameOf(caller))
                : Optional.empty();
    }

    /** Whether it is the owner's secret of this node. Never blocks. */
    public boolean isOwnerSecret(String text) {
        return store.isOwnerSecret(text);
    }

    /** Revokes a login token on this node. Returns whether it was a login token. */
    public boolean logOut(String token) {
        return store.logOut(token);
    }

    private CompletableFuture<Optional<Caller>> identify(Reply<String> login, String name) {
        if (Callers.decided(login) instanceof Reply.Done<String>(String token, Reply.Header _)) {
            return store.store().accounts().identify(token).thenApply(reply -> valid(Callers.decided(reply), name));
        }
        boolean disabled = login instanceof Reply.Refused<String>(StoreError error)
                && error.equals(new StoreError.AccessRefused(AccessProblem.NOT_ENABLED));
        return CompletableFuture.completedFuture(disabled ? Optional.of(Caller.ANONYMOUS) : Optional.empty());
    }

    /** A token with a good signature may still be for an old password, or for another user than the named one. */
    private Optional<Caller> valid(Reply<Caller> reply, String name) {
        return reply instanceof Reply.Done<Caller>(Caller caller, Reply.Header _)
                        && authorizer(caller).login().isEmpty()
                        && (name.isEmpty()
                                || Caller.nameOf(caller).isEmpty()
                                || Caller.nameOf(caller).equals(name))
                ? Optional.of(caller)
                : Optional.empty();
    }

    public Callers callers() {
        return new Callers(store.store().accounts());
    }
}
