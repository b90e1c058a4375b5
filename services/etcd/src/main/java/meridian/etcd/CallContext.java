package meridian.etcd;

import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.KeyRange;
import meridian.store.Store;
import org.jspecify.annotations.Nullable;

/** One call, with who makes it, and what was asked about their permissions. */
public final class CallContext {
    private final Caller caller;
    private final Store store;
    private final String from;
    private final @Nullable String maxAge;
    private volatile @Nullable Duration age;

    /** What has to be true as long as the call goes on. Few calls ask anything here. */
    private final Queue<Supplier<CompletableFuture<Boolean>>> conditions = new ConcurrentLinkedQueue<>();

    /**
     * @param store what the caller may use of the store: whoever serves the call uses this one
     * @param from the address the caller comes from
     */
    CallContext(Caller caller, Store store, String from, @Nullable String maxAge) {
        this.maxAge = maxAge;
        this.caller = caller;
        this.store = store;
        this.from = from;
    }

    public Store store() {
        return store;
    }

    public String from() {
        return from;
    }

    /** How old the answer to a read may be, if the caller has said. */
    public Optional<Duration> maxAge() {
        return Optional.ofNullable(maxAge).map(Staleness::parse);
    }

    public void tellAge(Duration ofAnswer) {
        age = ofAnswer;
    }

    Optional<Duration> age() {
        return Optional.ofNullable(age);
    }

    String user() {
        return switch (caller) {
            case Caller.User user -> user.name();
            case Caller.Token(String user, String _) -> user;
            case Caller.Certified(String name) -> name;
            case Caller.Anonymous(), Caller.Unauthenticated(), Caller.Node() -> "";
        };
    }

    /** For recipes that the node carries out with its own rights. */
    public CompletableFuture<Boolean> may(Permission.Action kind, KeyRange keys) {
        return may(kind, keys, 0);
    }

    /** As {@link #may(Permission.Action, KeyRange)}, when what is written goes with a lease. */
    public CompletableFuture<Boolean> may(Permission.Action kind, KeyRange keys, long lease) {
        Supplier<CompletableFuture<Boolean>> condition = () -> store.accounts()
                .mayUse(kind, keys, lease)
                .thenApply(reply -> EtcdErrors.done(reply).value());
        conditions.add(condition);
        return condition.get();
    }

    /** Fails if the caller may no longer do all that was asked about; for calls that go on while permissions change. */
    public CompletableFuture<Void> mayStill() {
        return CompletableFuture.allOf(conditions.stream().map(Supplier::get).toArray(CompletableFuture[]::new));
    }

    /** For what is not checked where it is done, because it is not the store that does it. */
    public <T> CompletableFuture<T> asAdmin(Supplier<CompletableFuture<T>> action) {
        return store.accounts().status().thenCompose(status -> {
            EtcdErrors.done(status);
            return action.get();
        });
    }
}
