package meridian.coordination;

import static meridian.coordination.CoordinationFixture.await;
import static meridian.coordination.CoordinationFixture.bytes;
import static meridian.coordination.CoordinationFixture.done;
import static meridian.coordination.CoordinationFixture.ended;
import static meridian.coordination.CoordinationFixture.held;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import meridian.base.Urgency;
import meridian.raft.Replicator;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.testkit.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps and cost of granting a waiter its turn. */
class QueueProgressTest {
    private static final int MANY = 10_000;
    private static final int RELEASES = 200;

    @TempDir
    Path folder;

    private CoordinationFixture with(UnaryOperator<Store> between) {
        return new CoordinationFixture(folder, between, CoordinationConfig.DEFAULT);
    }

    /** The critical case: the lease expires after its turn has come and before it is notified. */
    @Test
    void a_waiter_whose_lease_expires_before_the_response_gets_nothing() {
        CompletableFuture<Void> requested = new CompletableFuture<>();
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        try (CoordinationFixture fixture = with(store -> new RelayedStore(store) {
            @Override
            public CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Duration lag) {
                if (!isOneKey(query, bytes("job/"))) {
                    return super.read(query, lag);
                }
                requested.complete(null);
                return goOn.thenCompose(_ -> super.read(query, lag));
            }
        })) {
            FencedLock lock = fixture.lock("job");
            Hold holder = held(lock.acquire(fixture.session()));
            long session = fixture.session();
            Claim<Acquisition> waiting = lock.acquire(session);
            done(await(lock.release(holder)));
            await(requested);
            fixture.end(session);
            goOn.complete(null);
            assertThat(ended(waiting)).isEqualTo(new Acquisition.SessionEnded());
        }
    }

    @Test
    void a_turn_that_cannot_be_confirmed_without_a_leader_is_rechecked() {
        AtomicInteger failures = new AtomicInteger();
        try (CoordinationFixture fixture = with(store -> new RelayedStore(store) {
            @Override
            public CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Duration lag) {
                return isOneKey(query, bytes("job/")) && failures.getAndIncrement() < 3
                        ? CompletableFuture.failedFuture(new Replicator.Unavailable("no leader"))
                        : super.read(query, lag);
            }
        })) {
            FencedLock lock = fixture.lock("job");
            Hold holder = held(lock.acquire(fixture.session()));
            Claim<Acquisition> waiting = lock.acquire(fixture.session());
            done(await(lock.release(holder)));
            held(waiting);
            assertThat(failures).hasValueGreaterThan(3);
        }
    }

    @Test
    void an_enqueue_with_unknown_outcome_is_reported_as_unknown_and_may_be_retried() {
        AtomicInteger attempts = new AtomicInteger();
        try (CoordinationFixture fixture = with(store -> new RelayedStore(store) {
            @Override
            public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
                return attempts.getAndIncrement() == 0
                        ? super.transact(transaction, urgency).thenApply(_ -> Reply.unknown("the answer was lost"))
                        : super.transact(transaction, urgency);
            }
        })) {
            FencedLock lock = fixture.lock("job");
            long session = fixture.session();
            assertThat(await(lock.acquire(session).outcome())).isInstanceOf(Reply.Unknown.class);
            Hold hold = held(lock.acquire(session));
            assertThat(fixture.keys("job/"))
                    .singleElement()
                    .satisfies(key -> assertThat(key.createRevision())
                            .isEqualTo(hold.fence().revision()));
        }
    }

    @Test
    void only_an_entry_in_a_long_queue_waits_for_other_writes() {
        List<Urgency> urgencies = new CopyOnWriteArrayList<>();
        try (CoordinationFixture fixture = with(store -> new RelayedStore(store) {
            @Override
            public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
                urgencies.add(urgency);
                return super.transact(transaction, urgency);
            }
        })) {
            FencedLock lock = fixture.lock("job");
            Hold holder = held(lock.acquire(fixture.session()));
            Claim<Acquisition> second = lock.acquire(fixture.session());
            Await.until("the line is long", () -> {
                lock.acquire(fixture.session());
                return urgencies.getLast() == Urgency.WITH_OTHERS;
            });
            assertThat(urgencies).startsWith(Urgency.AT_ONCE, Urgency.AT_ONCE);
            done(await(lock.release(holder)));
            assertThat(urgencies).last().isEqualTo(Urgency.AT_ONCE);
            held(second);
        }
    }

    @Test
    void with_ten_thousand_waiters_a_release_costs_one_write_and_one_read_of_one_key() {
        AtomicInteger writes = new AtomicInteger();
        AtomicInteger reads = new AtomicInteger();
        AtomicInteger wideReads = new AtomicInteger();
        try (CoordinationFixture fixture = with(store -> new RelayedStore(store) {
            @Override
            public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
                writes.incrementAndGet();
                return super.transact(transaction, urgency);
            }

            @Override
            public CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Duration lag) {
                (query.range().isSingle() ? reads : wideReads).incrementAndGet();
                return super.read(query, lag);
            }
        })) {
            FencedLock lock = fixture.lock("job");
            Hold holder = held(lock.acquire(fixture.session()));
            List<Claim<Acquisition>> claims = enter(fixture, lock);
            Await.until("all stand in line", () -> fixture.keys("job/").size() == MANY + 1);
            writes.set(0);
            reads.set(0);
            wideReads.set(0);
            for (int i = 0; i < RELEASES; i++) {
                done(await(lock.release(holder)));
                int next = i;
                assertThat(claims.subList(next + 1, Math.min(MANY, next + 100)))
                        .noneMatch(claim -> claim.outcome().isDone());
                holder = held(claims.get(next));
            }
            assertThat(writes).hasValue(RELEASES);
            assertThat(reads).hasValue(RELEASES);
            assertThat(wideReads).hasValue(0);
        }
    }

    /** One after the other, so that the order is known; the leases at once, as their order does not matter. */
    private static List<Claim<Acquisition>> enter(CoordinationFixture fixture, FencedLock lock) {
        List<CompletableFuture<Reply<Store.Lease>>> leases = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            leases.add(fixture.store().grantLease(i + 1, Duration.ofHours(1)));
        }
        List<Claim<Acquisition>> claims = new ArrayList<>();
        for (var lease : leases) {
            claims.add(lock.acquire(done(await(lease)).id()));
        }
        return claims;
    }
}
