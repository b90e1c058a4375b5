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
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.base.Urgency;
import meridian.store.Comparison;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FencedLockTest {
    private static final long UNKNOWN_LEASE = 12345;

    @TempDir
    Path folder;

    private CoordinationFixture fixture;
    private FencedLock lock;

    @BeforeEach
    void open() {
        fixture = new CoordinationFixture(folder);
        lock = fixture.lock("job");
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void an_uncontended_acquire_costs_one_log_entry() {
        long session = fixture.session();
        long entries = fixture.entries();
        Hold hold = held(lock.acquire(session));
        assertThat(fixture.entries()).isEqualTo(entries + 1);
        assertThat(fixture.keys("job/")).singleElement().satisfies(key -> {
            assertThat(key.key()).isEqualTo(bytes("job/" + Long.toHexString(session)));
            assertThat(key.createRevision()).isEqualTo(hold.fence().revision());
            assertThat(key.lease()).isEqualTo(session);
        });
    }

    @Test
    void waiters_acquire_in_arrival_order_and_fences_grow() {
        List<Claim<Acquisition>> claims = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            long session = fixture.session();
            claims.add(lock.acquire(session));
            int soMany = i + 1;
            awaitKeys(soMany);
        }
        List<Long> fences = new ArrayList<>();
        for (int i = 0; i < claims.size(); i++) {
            Hold hold = held(claims.get(i));
            fences.add(hold.fence().revision());
            assertThat(claims.subList(i + 1, claims.size()))
                    .noneMatch(claim -> claim.outcome().isDone());
            assertThat(done(await(lock.release(hold)))).isTrue();
        }
        assertThat(fences).isSorted().doesNotHaveDuplicates();
    }

    private void awaitKeys(int count) {
        Await.until(count + " stand in line", () -> fixture.keys("job/").size() == count);
    }

    @Test
    void a_session_that_holds_gets_it_again_with_the_same_fence() {
        long session = fixture.session();
        Hold first = held(lock.acquire(session));
        assertThat(held(lock.acquire(session))).isEqualTo(first);
        assertThat(held(lock.tryAcquire(session))).isEqualTo(first);
        assertThat(done(await(lock.release(first)))).isTrue();
        assertThat(done(await(lock.release(first)))).isFalse();
    }

    @Test
    void trying_leaves_nothing_behind() {
        Hold holder = held(lock.acquire(fixture.session()));
        long other = fixture.session();
        assertThat(ended(lock.tryAcquire(other))).isEqualTo(new Acquisition.GivenUp());
        assertThat(fixture.keys("job/")).hasSize(1);
        done(await(lock.release(holder)));
        assertThat(held(lock.tryAcquire(other)).fence()).isGreaterThan(holder.fence());
    }

    @Test
    void a_timed_out_waiter_leaves_the_queue() {
        Hold holder = held(lock.acquire(fixture.session()));
        assertThat(ended(lock.acquire(fixture.session(), Duration.ofMillis(50))))
                .isEqualTo(new Acquisition.GivenUp());
        assertThat(fixture.keys("job/"))
                .singleElement()
                .satisfies(key -> assertThat(key.key()).isEqualTo(holder.key()));
    }

    @Test
    void a_cancel_in_the_middle_wakes_no_waiter() {
        Hold holder = held(lock.acquire(fixture.session()));
        Claim<Acquisition> second = lock.acquire(fixture.session());
        awaitKeys(2);
        Claim<Acquisition> third = lock.acquire(fixture.session());
        awaitKeys(3);
        second.cancel();
        assertThat(ended(second)).isEqualTo(new Acquisition.GivenUp());
        assertThat(fixture.keys("job/")).hasSize(2);
        assertThat(third.outcome()).isNotDone();
        done(await(lock.release(holder)));
        assertThat(held(third).fence()).isGreaterThan(holder.fence());
    }

    @Test
    void a_cancel_keeps_an_existing_hold_of_the_session() {
        long session = fixture.session();
        Hold hold = held(lock.acquire(session));
        Claim<Acquisition> again = lock.acquire(session);
        again.cancel();
        await(again.outcome());
        assertThat(fixture.writeAs(hold, "guarded", "1")).isTrue();
    }

    /** Its connection broke, and the first node notices the disconnect only later. */
    @Test
    void a_retry_on_another_node_is_not_canceled_by_the_first_node() {
        try (Coordination elsewhere =
                Coordination.open(fixture.store(), CoordinationConfig.DEFAULT, Machine.randomness())) {
            Hold holder = held(lock.acquire(fixture.session()));
            long session = fixture.session();
            Claim<Acquisition> first = lock.acquire(session);
            awaitKeys(2);
            Claim<Acquisition> second = elsewhere.lock(bytes("job")).acquire(session);
            fixture.awaitAskedAgain("job/");
            first.cancel();
            await(first.outcome());
            done(await(lock.release(holder)));
            held(second);
        }
    }

    /**
     * The first node gets the store's response after the client has left and acquired the lock through another node.
     */
    @Test
    void a_lock_acquired_on_another_node_is_not_released_by_the_first_node() {
        LateStore late = new LateStore(fixture.store(), 0);
        try (Coordination elsewhere = Coordination.open(late, CoordinationConfig.DEFAULT, Machine.randomness())) {
            long session = fixture.session();
            Claim<Acquisition> first = elsewhere.lock(bytes("job")).acquire(session);
            awaitKeys(1);
            Hold hold = held(lock.acquire(session));
            first.cancel();
            late.respond();
            await(first.outcome());
            assertThat(fixture.writeAs(hold, "guarded", "1")).isTrue();
        }
    }

    /** A canceled attempt writes to the store after another attempt of the session has acquired the lock. */
    @Test
    void one_attempt_does_not_withdraw_the_hold_of_another() {
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        CompletableFuture<Void> takesBack = new CompletableFuture<>();
        RelayedStore slow = new RelayedStore(fixture.store()) {
            @Override
            public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
                if (transaction.comparisons().getFirst().target() != Comparison.Target.MOD_REVISION) {
                    return super.transact(transaction, urgency);
                }
                takesBack.complete(null);
                return goOn.thenCompose(_ -> super.transact(transaction, urgency));
            }
        };
        try (Coordination elsewhere = Coordination.open(slow, CoordinationConfig.DEFAULT, Machine.randomness())) {
            Hold holder = held(lock.acquire(fixture.session()));
            long session = fixture.session();
            Claim<Acquisition> first = lock.acquire(session);
            awaitKeys(2);
            Claim<Acquisition> second = elsewhere.lock(bytes("job")).acquire(session, Duration.ofSeconds(1));
            await(takesBack);
            done(await(lock.release(holder)));
            Hold hold = held(first);
            goOn.complete(null);
            assertThat(await(second.outcome())).isInstanceOf(Reply.Unknown.class);
            assertThat(fixture.writeAs(hold, "guarded", "1")).isTrue();
        }
    }

    /** Retries on a node where the queue exceeds its memory limit. */
    @Test
    void a_session_keeps_its_hold_when_a_retry_is_refused() {
        CoordinationConfig narrow = new CoordinationConfig(10, 1, 1, 1, Duration.ofMillis(10), Duration.ZERO);
        try (Coordination elsewhere = Coordination.open(fixture.store(), narrow, Machine.randomness())) {
            long session = fixture.session();
            Hold hold = held(lock.acquire(session));
            await(elsewhere.lock(bytes("job")).acquire(session).outcome());
            assertThat(fixture.writeAs(hold, "guarded", "1")).isTrue();
        }
    }

    /** Two attempts of a session wait on a node that gets no queue updates, and a third has acquired the lock. */
    @Test
    void an_attempt_that_takes_over_from_another_keeps_the_earlier_hold() {
        RelayedStore behind = new RelayedStore(fixture.store()) {
            @Override
            public CompletableFuture<Reply<Result.Read>> read(RangeQuery query) {
                return query.serializable() ? new CompletableFuture<>() : super.read(query);
            }
        };
        try (Coordination elsewhere = Coordination.open(behind, CoordinationConfig.DEFAULT, Machine.randomness())) {
            FencedLock there = elsewhere.lock(bytes("job"));
            Hold holder = held(lock.acquire(fixture.session()));
            long session = fixture.session();
            Claim<Acquisition> first = there.acquire(session);
            awaitKeys(2);
            Claim<Acquisition> second = lock.acquire(session);
            fixture.awaitAskedAgain("job/");
            done(await(lock.release(holder)));
            Hold hold = held(second);
            Claim<Acquisition> third = there.acquire(session);
            third.cancel();
            await(third.outcome());
            first.cancel();
            assertThat(await(first.outcome())).isInstanceOf(Reply.Unknown.class);
            assertThat(fixture.writeAs(hold, "guarded", "1")).isTrue();
        }
    }

    /** The store responds to the second attempt, on another node, only after its client has left. */
    @Test
    void an_attempt_canceled_before_it_waits_leaves_nothing_behind() {
        LateStore late = new LateStore(fixture.store(), 0);
        try (Coordination elsewhere = Coordination.open(late, CoordinationConfig.DEFAULT, Machine.randomness())) {
            held(lock.acquire(fixture.session()));
            long session = fixture.session();
            Claim<Acquisition> first = lock.acquire(session);
            awaitKeys(2);
            Claim<Acquisition> second = elsewhere.lock(bytes("job")).acquire(session);
            second.cancel();
            late.respond();
            await(second.outcome());
            first.cancel();
            await(first.outcome());
            awaitKeys(1);
        }
    }

    @Test
    void a_waiter_can_still_cancel_after_a_try_acquire() {
        held(lock.acquire(fixture.session()));
        long session = fixture.session();
        Claim<Acquisition> waits = lock.acquire(session);
        awaitKeys(2);
        assertThat(ended(lock.tryAcquire(session))).isEqualTo(new Acquisition.GivenUp());
        waits.cancel();
        awaitKeys(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void canceling_all_attempts_of_a_session_leaves_nothing_behind(boolean lastFirst) {
        held(lock.acquire(fixture.session()));
        long session = fixture.session();
        Claim<Acquisition> first = lock.acquire(session);
        awaitKeys(2);
        Claim<Acquisition> second = lock.acquire(session);
        fixture.awaitAskedAgain("job/");
        (lastFirst ? second : first).cancel();
        await((lastFirst ? second : first).outcome());
        awaitKeys(2);
        (lastFirst ? first : second).cancel();
        awaitKeys(1);
    }

    @Test
    void a_waiter_whose_lease_expires_gets_nothing() {
        held(lock.acquire(fixture.session()));
        long session = fixture.session();
        Claim<Acquisition> waiting = lock.acquire(session);
        awaitKeys(2);
        fixture.end(session);
        assertThat(ended(waiting)).isEqualTo(new Acquisition.SessionEnded());
    }

    @Test
    void a_holder_whose_lease_expired_cannot_make_guarded_writes() {
        long session = fixture.session();
        Hold stale = held(lock.acquire(session));
        assertThat(fixture.writeAs(stale, "guarded", "1")).isTrue();
        Claim<Acquisition> waiting = lock.acquire(fixture.session());
        awaitKeys(2);
        fixture.end(session);
        Hold next = held(waiting);
        assertThat(fixture.writeAs(stale, "guarded", "2")).isFalse();
        assertThat(fixture.writeAs(next, "guarded", "3")).isTrue();
        assertThat(done(await(lock.release(stale)))).isFalse();
    }

    @Test
    void a_returning_session_gets_a_new_fence_and_the_old_one_is_invalid() {
        long session = fixture.session();
        Hold first = held(lock.acquire(session));
        done(await(lock.release(first)));
        Hold second = held(lock.acquire(session));
        assertThat(second.key()).isEqualTo(first.key());
        assertThat(second.fence()).isGreaterThan(first.fence());
        assertThat(fixture.writeAs(first, "guarded", "1")).isFalse();
        assertThat(done(await(lock.release(first)))).isFalse();
    }

    @Test
    void keys_put_by_a_client_share_the_same_queue() {
        long foreign = fixture.session();
        String foreignKey = "job/" + Long.toHexString(foreign);
        fixture.put(foreignKey, foreign);
        Claim<Acquisition> local = lock.acquire(fixture.session());
        awaitKeys(2);
        assertThat(local.outcome()).isNotDone();
        fixture.delete(foreignKey);
        held(local);
    }

    @Test
    void independent_nodes_share_a_queue() {
        try (Coordination elsewhere =
                Coordination.open(fixture.store(), CoordinationConfig.DEFAULT, Machine.randomness())) {
            Hold here = held(lock.acquire(fixture.session()));
            Claim<Acquisition> there = elsewhere.lock(bytes("job")).acquire(fixture.session());
            awaitKeys(2);
            assertThat(there.outcome()).isNotDone();
            done(await(lock.release(here)));
            assertThat(held(there).fence()).isGreaterThan(here.fence());
        }
    }

    @Test
    void a_missing_lease_is_refused() {
        assertThat(await(lock.acquire(UNKNOWN_LEASE).outcome()))
                .isEqualTo(new Reply.Refused<>(new StoreError.LeaseNotFound(UNKNOWN_LEASE)));
    }

    @Test
    void other_names_are_other_locks() {
        held(lock.acquire(fixture.session()));
        held(fixture.lock("other").acquire(fixture.session()));
    }

    @Test
    void a_waiter_on_a_stopping_node_may_remain_in_the_queue() {
        held(lock.acquire(fixture.session()));
        Claim<Acquisition> waiting = lock.acquire(fixture.session());
        awaitKeys(2);
        fixture.coordination().close();
        assertThat(await(waiting.outcome())).isInstanceOf(Reply.Unknown.class);
        assertThat(fixture.keys("job/")).hasSize(2);
        assertThat(await(lock.acquire(fixture.session()).outcome())).isInstanceOf(Reply.NotApplied.class);
    }

    @Test
    void more_attempts_than_the_limit_are_refused_by_its_name() {
        CoordinationConfig one = new CoordinationConfig(1, 1 << 20, 1, 1, Duration.ofMillis(10), Duration.ZERO);
        try (Coordination narrow = Coordination.open(fixture.store(), one, Machine.randomness())) {
            held(lock.acquire(fixture.session()));
            FencedLock narrowLock = narrow.lock(bytes("job"));
            Claim<Acquisition> waiting = narrowLock.acquire(fixture.session());
            assertThat(await(narrowLock.acquire(fixture.session()).outcome()))
                    .isEqualTo(new Reply.Refused<>(new StoreError.TooManyRequests(one.waiters())));
            waiting.cancel();
            assertThat(ended(waiting)).isEqualTo(new Acquisition.GivenUp());
            Claim<Acquisition> next = narrowLock.acquire(fixture.session());
            next.cancel();
            assertThat(done(await(next.outcome()))).isEqualTo(new Acquisition.GivenUp());
        }
    }

    @Test
    void a_queue_too_long_for_memory_is_refused_by_the_limits_name() {
        CoordinationConfig small = new CoordinationConfig(100, 1_000, 1, 1, Duration.ofMillis(10), Duration.ZERO);
        try (Coordination narrow = Coordination.open(fixture.store(), small, Machine.randomness())) {
            held(lock.acquire(fixture.session()));
            for (int i = 0; i < 5; i++) {
                fixture.put("job/foreign" + i, 0);
            }
            assertThat(await(
                            narrow.lock(bytes("job")).acquire(fixture.session()).outcome()))
                    .isEqualTo(new Reply.Refused<>(new StoreError.TooManyRequests(small.lineBytes())));
            Await.until("it left the line", () -> fixture.keys("job/").size() == 6);
        }
    }

    @Test
    void the_queues_of_all_names_share_the_memory_limit() {
        CoordinationConfig small = new CoordinationConfig(100, 15_000, 1, 1, Duration.ofMillis(10), Duration.ZERO);
        try (Coordination narrow = Coordination.open(fixture.store(), small, Machine.randomness())) {
            List<Claim<Acquisition>> claims = Stream.of("a", "b")
                    .map(name -> {
                        held(fixture.lock(name).acquire(fixture.session()));
                        fixture.put(name + "/" + "f".repeat(10_000), 0);
                        return narrow.lock(bytes(name)).acquire(fixture.session());
                    })
                    .toList();

            assertThat(await(CompletableFuture.anyOf(
                            claims.getFirst().outcome(), claims.getLast().outcome())))
                    .isEqualTo(new Reply.Refused<>(new StoreError.TooManyRequests(small.lineBytes())));
        }
    }
}
