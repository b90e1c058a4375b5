package meridian.etcd;

import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.KeyRange;
import meridian.store.Store;
import org.jspecify.annotations.Nullable;

/** The context of one call: its caller, and the permission checks made for it. */
public final class CallContext {
    private final Caller caller;
    private final Store store;
    private final String from;
    private final BooleanSupplier isCanceled;
    private final @Nullable String maxAge;
    private volatile @Nullable Duration age;

    /** Conditions that must hold for the call's duration. Few calls add any. */
    private final Queue<Supplier<CompletableFuture<Boolean>>> conditions = new ConcurrentLinkedQueue<>();

    /**
     * @param store the store bound to the caller, which the handler must use
     * @param from the caller's address
     */
    CallContext(Caller caller, Store store, String from, BooleanSupplier isCanceled, @Nullable String maxAge) {
        this.maxAge = maxAge;
        this.caller = caller;
        this.store = store;
        this.from = from;
        this.isCanceled = isCanceled;
    }

    public Store store() {
        return store;
    }

    /** For requests that need not complete once the client has canceled the call, or its deadline has passed. */
    public Store cancelableStore() {
        return store.withCancellation(isCanceled);
    }

    public Caller caller() {
        return caller;
    }

    public String from() {
        return from;
    }

    /** The maximum staleness of a read, if the caller set one. */
    public Optional<Duration> maxAge() {
        return Optional.ofNullable(maxAge).map(Staleness::parse);
    }

    public void reportAge(Duration ofResponse) {
        age = ofResponse;
    }

    Optional<Duration> age() {
        return Optional.ofNullable(age);
    }

    String user() {
        return switch (caller) {
            case Caller.User user -> user.name();
            case Caller.Token(String user, String _) -> user;
            case Caller.Certified(String name) -> name;
            case Caller.Owner(), Caller.Anonymous(), Caller.Unauthenticated(), Caller.Node() -> "";
        };
    }

    /** For recipes that the node executes with its own permissions. */
    public CompletableFuture<Boolean> may(Permission.Action kind, KeyRange keys) {
        return may(kind, keys, 0);
    }

    /** As {@link #may(Permission.Action, KeyRange)}, for writes with a lease. */
    public CompletableFuture<Boolean> may(Permission.Action kind, KeyRange keys, long lease) {
        Supplier<CompletableFuture<Boolean>> condition = () -> store.mayUse(kind, keys, lease)
                .thenApply(reply -> EtcdErrors.done(reply).value());
        // A check that fails at first is not repeated: the call itself reports that, and knows that nothing was
        // applied.
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        conditions.add(() -> passed.thenCompose(yes -> yes ? condition.get() : passed));
        return condition.get().whenComplete((_, failure) -> passed.complete(failure == null));
    }

    /** Fails if any earlier permission check no longer passes; for long-running calls. */
    public CompletableFuture<Void> mayStill() {
        return CompletableFuture.allOf(conditions.stream().map(Supplier::get).toArray(CompletableFuture[]::new));
    }

    /** For operations that the store does not execute, and so does not authorize. */
    public <T> CompletableFuture<T> asAdmin(Supplier<CompletableFuture<T>> action) {
        return store.accounts().status().thenCompose(status -> {
            EtcdErrors.done(status);
            return action.get();
        });
    }
}
