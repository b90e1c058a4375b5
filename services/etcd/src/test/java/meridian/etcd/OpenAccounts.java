package meridian.etcd;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.access.AccessChange;
import meridian.access.ApiToken;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.KeyRange;
import meridian.store.Accounts;
import meridian.store.Reply;

/** Accounts of a store with access control off and no users. */
final class OpenAccounts implements Accounts {
    private static <T> CompletableFuture<Reply<T>> done(T value) {
        return CompletableFuture.completedFuture(new Reply.Done<>(value, new Reply.Header(1, 1)));
    }

    @Override
    public CompletableFuture<Reply<Status>> status() {
        return done(new Status(false, 1));
    }

    @Override
    public CompletableFuture<Reply<Caller>> identify(String token) {
        return done(Caller.ANONYMOUS);
    }

    @Override
    public CompletableFuture<Reply<Boolean>> mayUse(Permission.Action kind, KeyRange range, long lease) {
        return done(true);
    }

    @Override
    public CompletableFuture<Reply<List<String>>> users() {
        return done(List.of());
    }

    @Override
    public CompletableFuture<Reply<List<String>>> rolesOf(String user) {
        return done(List.of());
    }

    @Override
    public CompletableFuture<Reply<List<String>>> roles() {
        return done(List.of());
    }

    @Override
    public CompletableFuture<Reply<List<Permission>>> permissionsOf(String role) {
        return done(List.of());
    }

    @Override
    public CompletableFuture<Reply<String>> login(String name, String password, String from) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<ApiToken.Issued>> createToken(String user, String title, Duration timeToLive) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<List<ApiToken>>> tokens(String user) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<Long>> change(AccessChange change) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<Long>> enable() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<Long>> addUser(String name, String password) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<Long>> changePassword(String name, String password) {
        throw new UnsupportedOperationException();
    }
}
