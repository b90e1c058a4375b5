package meridian.coordination;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.raft.Replicator;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.ReplicatedStore;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.Transaction;
import meridian.store.log.FeatureLevel;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;
import meridian.testkit.Await;
import meridian.testkit.SimulatedGroup;

/** The recipes on a real store of one node, with real threads. */
final class CoordinationFixture implements AutoCloseable {
    private static final StorageConfig SMALL = new StorageConfig(4 << 20, 4 << 20, 4 << 20, 1);
    private static final Duration LEASE = Duration.ofHours(1);
    private static final long TIMEOUT_SECONDS = 30;

    private final StoreMachine machine;
    private final Replicator replicator;
    private final Store store;
    private final Coordination coordination;

    CoordinationFixture(Path folder) {
        this(folder, UnaryOperator.identity(), CoordinationConfig.DEFAULT);
    }

    /** @param between inserted between the store and the recipes */
    CoordinationFixture(Path folder, UnaryOperator<Store> between, CoordinationConfig config) {
        machine = StoreMachine.open(folder, SMALL, Machine.disk());
        replicator = SimulatedGroup.immediate(machine, Machine.clock());
        store = between.apply(ReplicatedStore.open(
                machine, replicator, StoreConfig.DEFAULT, Machine.clock(), Machine.ticker(), Machine.randomness()));
        coordination = Coordination.open(store, config, Machine.randomness());
    }

    static Bytes bytes(String text) {
        return Bytes.utf8(text);
    }

    Store store() {
        return store;
    }

    Coordination coordination() {
        return coordination;
    }

    FencedLock lock(String name) {
        return coordination.lock(bytes(name));
    }

    /** The number of log entries, once the two that a new leader writes in the background have been applied. */
    long entries() {
        Await.until("the feature level and the quota are set", () -> {
            try (View view = machine.view()) {
                return view.state().featureLevel() != FeatureLevel.UNSET
                        && view.quota() == StoreConfig.DEFAULT.quotaBytes();
            }
        });
        return machine.applied().index();
    }

    /** A session without keep-alive that outlasts any test. */
    long session() {
        return done(await(store.grantLease(0, LEASE))).id();
    }

    void end(long session) {
        done(await(store.revokeLease(session)));
    }

    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError("no answer: " + e, e);
        }
    }

    static Hold held(CompletableFuture<Reply<Acquisition>> outcome) {
        Acquisition acquisition = ended(outcome);
        if (acquisition instanceof Acquisition.Held held) {
            return held.hold();
        }
        throw new AssertionError("not held: " + acquisition);
    }

    static Hold held(Claim<Acquisition> claim) {
        return held(claim.outcome());
    }

    static Acquisition ended(CompletableFuture<Reply<Acquisition>> outcome) {
        return done(await(outcome));
    }

    static <T> T ended(Claim<T> claim) {
        return done(await(claim.outcome()));
    }

    static <T> T done(Reply<T> reply) {
        return switch (reply) {
            case Reply.Done<T>(T value, Reply.Header _) -> value;
            case Reply<T> other -> throw new AssertionError("not done: " + other);
        };
    }

    /** The keys with this prefix, oldest first. */
    List<KeyValue> keys(String prefix) {
        Result.Read read = done(await(store.read(RangeQuery.of(KeyRange.prefix(bytes(prefix))))));
        return read.keyValues().stream()
                .sorted(Comparator.comparingLong(KeyValue::createRevision))
                .toList();
    }

    /** Waits until a session has repeated the request of its key under this prefix. */
    void awaitAskedAgain(String prefix) {
        Await.until(
                "it is asked for again",
                () -> keys(prefix).stream()
                        .anyMatch(key -> key.lease() != 0 && key.modRevision() > key.createRevision()));
    }

    /** A write conditional on the lock being held. Returns whether it was applied. */
    boolean writeAs(Hold hold, String key, String value) {
        Transaction guarded = new Transaction(
                List.of(hold.stillHeld()), List.of(Operation.Put.of(bytes(key), bytes(value))), List.of());
        return done(await(store.transact(guarded))).succeeded();
    }

    void put(String key, long lease) {
        done(await(store.transact(
                Transaction.of(new Operation.Put(bytes(key), Bytes.EMPTY, lease, false, false, false)))));
    }

    void delete(String key) {
        done(await(store.transact(Transaction.of(new Operation.Delete(KeyRange.single(bytes(key)), false)))));
    }

    @Override
    public void close() {
        coordination.close();
        store.close();
        replicator.close();
        machine.close();
    }
}
