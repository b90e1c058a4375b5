package meridian.store;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.access.AccessChange;
import meridian.access.ApiToken;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.KeyRange;

/**
 * Users, roles and permissions. While access control is off, any client may change them without authentication; when it
 * is on, only users with the role {@code root} may.
 */
public interface Accounts {
    /** Returns the access revision. Passwords are set by the methods below. */
    CompletableFuture<Reply<Long>> change(AccessChange change);

    /** Enables access control. Requires a user {@code root} with the role {@code root}. */
    CompletableFuture<Reply<Long>> enable();

    /** @param password empty for a user who cannot log in with one */
    CompletableFuture<Reply<Long>> addUser(String name, String password);

    /** Invalidates all of the user's login tokens. */
    CompletableFuture<Reply<Long>> changePassword(String name, String password);

    CompletableFuture<Reply<Status>> status();

    /**
     * Checks the caller's permission on the whole range; refused if it is missing. Prefer the store's own check.
     *
     * @param lease the lease that the caller wants to attach to such keys, or 0
     */
    CompletableFuture<Reply<Boolean>> mayUse(Permission.Action action, KeyRange range, long lease);

    CompletableFuture<Reply<List<String>>> users();

    CompletableFuture<Reply<List<String>>> rolesOf(String user);

    CompletableFuture<Reply<List<String>>> roles();

    CompletableFuture<Reply<List<Permission>>> permissionsOf(String role);

    /**
     * Creates an API token; users may create their own without being root. It is valid on every node wherever a login
     * token is, until it expires, is revoked by a {@link AccessChange.RevokeToken}, or the user is deleted.
     *
     * @param timeToLive zero for no expiry
     */
    CompletableFuture<Reply<ApiToken.Issued>> createToken(String user, String title, Duration timeToLive);

    /** @param user the owner; empty for all users */
    CompletableFuture<Reply<List<ApiToken>>> tokens(String user);

    /**
     * Returns a token that every node accepts. Slow, and slower after failures.
     *
     * @param password or an API token of the user
     * @param from the client's address
     */
    CompletableFuture<Reply<String>> login(String name, String password, String from);

    /**
     * Resolves a token to its caller: anonymous while access control is off. Completes immediately, unless this node
     * cannot verify the token yet.
     */
    CompletableFuture<Reply<Caller>> identify(String token);

    /** @param revision grows with every change */
    record Status(boolean enabled, long revision) {}
}
