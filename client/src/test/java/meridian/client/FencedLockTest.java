package meridian.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.KVGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class FencedLockTest extends WithServedStore {
    private static final KeyRange LINE = KeyRange.prefix("job/");

    private int inLine() {
        return client.kv().list(LINE).entries().size();
    }

    private void awaitInLine(int count) {
        Await.until(count + " stand in line", () -> inLine() == count);
    }

    @Test
    void one_holds_it_and_the_next_one_has_a_greater_fence() throws Exception {
        LockHold hold = client.lock("job").lock();
        assertThat(other.lock("job").tryLock()).isEmpty();
        CompletableFuture<LockHold> waiting = other.lock("job").lockAsync();
        awaitInLine(2);
        assertThat(waiting).isNotDone();
        assertThat(hold.release()).isTrue();
        try (LockHold next = waiting.get(60, TimeUnit.SECONDS)) {
            assertThat(next.fence()).isGreaterThan(hold.fence());
            assertThat(next.isHeld()).isTrue();
            assertThat(hold.isHeld()).isFalse();
        }
        assertThat(inLine()).isZero();
    }

    @Test
    void a_fenced_write_is_applied_only_while_the_lock_is_held() throws Exception {
        Operation work = Operation.put("report", "done");
        LockHold hold = client.lock("job").lock();
        assertThat(client.kv().txn().ifHeld(hold).then(work).commit().succeeded())
                .isTrue();
        hold.close();
        try (LockHold next = other.lock("job").lock()) {
            assertThat(client.kv().txn().ifHeld(hold).then(work).commit().succeeded())
                    .isFalse();
            assertThat(other.kv().txn().ifHeld(next).then(work).commit().succeeded())
                    .isTrue();
        }
    }

    @Test
    void the_lock_is_reentrant_and_needs_as_many_releases() throws Exception {
        FencedLock lock = client.lock("job");
        LockHold outer = lock.lock();
        LockHold inner = client.lock("job").lock();
        assertThat(inner.fence()).isEqualTo(outer.fence());
        assertThat(lock.tryLock()).isPresent();
        lock.unlock();
        inner.close();
        inner.close();
        assertThat(other.lock("job").tryLock()).isEmpty();
        assertThat(outer.isHeld()).isTrue();
        lock.unlock();
        assertThat(lock.isHeldByCurrentThread()).isFalse();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(other.lock("job").tryLock()).isPresent();
    }

    /** A session is in a queue only once, whichever thread uses it. */
    @Test
    void the_clients_own_session_holds_it_once_however_it_is_named() throws Exception {
        FencedLock named = client.lock(Bytes.utf8("job"), client.session());
        LockHold hold = client.lock("job").lock();
        assertThat(CompletableFuture.supplyAsync(named::tryLock).get(60, TimeUnit.SECONDS))
                .isEmpty();
        assertThat(named.tryLock().map(Hold::fence)).contains(hold.fence());
    }

    @Test
    void threads_of_one_client_exclude_each_other() throws Exception {
        AtomicInteger inside = new AtomicInteger();
        Queue<Fence> fences = new ConcurrentLinkedQueue<>();
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            Meridian own = i % 2 == 0 ? client : other;
            threads.add(Thread.ofVirtual()
                    .uncaughtExceptionHandler((_, e) -> failures.add(e))
                    .start(() -> enterOften(own, inside, fences)));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(failures).isEmpty();
        assertThat(List.copyOf(fences)).hasSize(8 * 5).isSorted().doesNotHaveDuplicates();
    }

    private static void enterOften(Meridian own, AtomicInteger inside, Queue<Fence> fences) {
        for (int i = 0; i < 5; i++) {
            try (LockHold hold = own.lock("job").lock()) {
                assertThat(inside.incrementAndGet()).isEqualTo(1);
                fences.add(hold.fence());
                assertThat(inside.decrementAndGet()).isZero();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Test
    void a_timed_out_waiter_leaves_nothing_behind() throws Exception {
        try (LockHold hold = client.lock("job").lock()) {
            assertThat(other.lock("job").tryLock(Duration.ofMillis(100))).isEmpty();
            awaitInLine(1);
            assertThat(hold.isHeld()).isTrue();
        }
        Optional<LockHold> next = other.lock("job").tryLock(Duration.ofSeconds(60));
        assertThat(next).isPresent();
        next.ifPresent(LockHold::close);
    }

    @Test
    void an_interrupted_waiter_leaves_the_queue() throws Exception {
        try (LockHold hold = client.lock("job").lock()) {
            AtomicReference<Object> end = new AtomicReference<>();
            Thread waiter = Thread.ofVirtual().start(() -> {
                try {
                    end.set(other.lock("job").lock());
                } catch (InterruptedException e) {
                    end.set(e);
                }
            });
            awaitInLine(2);
            waiter.interrupt();
            waiter.join();
            assertThat(end.get()).isInstanceOf(InterruptedException.class);
            awaitInLine(1);
            assertThat(hold.isHeld()).isTrue();
        }
    }

    @Test
    void a_cancelled_future_leaves_the_queue() throws Exception {
        try (LockHold hold = client.lock("job").lock()) {
            CompletableFuture<LockHold> waiting = other.lock("job").lockAsync();
            awaitInLine(2);
            waiting.cancel(true);
            awaitInLine(1);
            assertThat(hold.isHeld()).isTrue();
        }
    }

    @Test
    void a_waiter_that_gave_up_can_try_again() throws Exception {
        FencedLock wanted = other.lock("job");
        try (LockHold hold = client.lock("job").lock()) {
            for (int i = 0; i < 5; i++) {
                assertThat(wanted.tryLock(Duration.ofMillis(20))).isEmpty();
            }
            assertThat(hold.isHeld()).isTrue();
        }
        try (LockHold next = wanted.lock()) {
            assertThat(next.isHeld()).isTrue();
        }
        awaitInLine(0);
    }

    @Test
    void when_its_session_is_lost_so_is_the_lock() throws Exception {
        Session session = client.openSession(Duration.ofSeconds(2));
        FencedLock lock = client.lock(Bytes.utf8("job"), session);
        LockHold hold = lock.lock();
        Queue<SessionLostException> reported = new ConcurrentLinkedQueue<>();
        hold.onLost(reported::add);
        session.lease().close();
        Await.until("the holder is told", () -> reported.size() == 1);
        assertThat(hold.isHeld()).isFalse();
        assertThatThrownBy(lock::lock).isInstanceOf(SessionLostException.class);
        assertThat(hold.release()).isFalse();
        try (LockHold next = other.lock("job").lock()) {
            assertThat(next.fence()).isGreaterThan(hold.fence());
        }
    }

    @Test
    void unlocking_a_lost_lock_throws() throws Exception {
        FencedLock lock = client.lock("job");
        LockHold hold = lock.lock();
        hold.session().lease().close();
        Await.until("it is lost", () -> !hold.isHeld());
        assertThatThrownBy(lock::lock).isInstanceOf(SessionLostException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(SessionLostException.class);
        try (LockHold again = lock.lock()) {
            assertThat(again.fence()).isGreaterThan(hold.fence());
        }
    }

    @Test
    void deleting_its_key_loses_the_lock() throws Exception {
        LockHold hold = client.lock("job").lock();
        Queue<SessionLostException> reported = new ConcurrentLinkedQueue<>();
        hold.onLost(reported::add);
        other.kv().delete(hold.key());
        Await.until("the holder is told", () -> reported.size() == 1);
        assertThat(reported.peek()).hasMessageContaining("removed");
        assertThat(hold.isHeld()).isFalse();
        assertThat(hold.session().isAlive()).isTrue();
        assertThat(hold.release()).isFalse();
    }

    /** Compacted events cannot be watched, but the key shows that it existed throughout. */
    @Test
    void a_compaction_hides_no_loss_from_a_listener() throws Exception {
        try (LockHold hold = client.lock("job").lock()) {
            long later = client.kv().put("k", "v");
            served.store().compact(later).get(60, TimeUnit.SECONDS);
            Queue<SessionLostException> reported = new ConcurrentLinkedQueue<>();
            hold.onLost(reported::add);
            client.kv().put("k", "w");
            assertThat(hold.isHeld()).isTrue();
            assertThat(reported).isEmpty();
            other.kv().delete(hold.key());
            Await.until("the holder is told", () -> reported.size() == 1);
        }
    }

    @Test
    void a_waiter_whose_session_ends_is_notified() throws Exception {
        try (LockHold hold = client.lock("job").lock()) {
            Session session = other.openSession(Duration.ofSeconds(2));
            CompletableFuture<LockHold> waiting =
                    other.lock(Bytes.utf8("job"), session).lockAsync();
            awaitInLine(2);
            session.lease().close();
            assertThatThrownBy(() -> waiting.get(60, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(SessionLostException.class);
            assertThat(hold.isHeld()).isTrue();
        }
    }

    @Test
    void a_waiter_fails_over_when_its_node_stops() throws Exception {
        LockHold hold = client.lock("job").lock();
        CompletableFuture<LockHold> waiting = other.lock("job").lockAsync();
        awaitInLine(2);
        restartAll();
        assertThat(waiting).isNotDone();
        assertThat(hold.release()).isTrue();
        try (LockHold next = waiting.get(60, TimeUnit.SECONDS)) {
            assertThat(next.fence()).isGreaterThan(hold.fence());
            assertThat(other.kv().txn().ifHeld(next).commit().succeeded()).isTrue();
        }
    }

    @Test
    void a_reacquired_lock_survives_late_requests() throws Exception {
        try (Detour detour = new Detour(served.address(0));
                Meridian far = Meridian.connect(detour.address())) {
            LockHold hold = client.lock("job").lock();
            detour.lose(KVGrpc.getDeleteRangeMethod(), 1);
            detour.lose(KVGrpc.getTxnMethod(), 1);
            assertThat(far.lock("job").tryLock(Duration.ofMillis(100))).isEmpty();
            hold.close();
            try (LockHold next = far.lock("job").lock()) {
                detour.deliver();
                assertThat(client.kv().txn().ifHeld(next).commit().succeeded()).isTrue();
            }
        }
    }

    @Test
    void a_released_try_lock_leaves_nothing_despite_late_requests() throws Exception {
        try (Detour detour = new Detour(served.address(0));
                Meridian far = Meridian.connect(detour.address())) {
            detour.lose(KVGrpc.getTxnMethod(), 1);
            assertThat(far.lock("job").tryLock().map(LockHold::release)).contains(true);
            detour.deliver();
            assertThat(inLine()).isZero();
        }
    }

    /** One waits in the cluster's queue, one locally, and the third exceeds the limit. */
    @Test
    void waiting_threads_are_limited() throws Exception {
        try (Meridian narrow = served.builder().lockWaitersMax(1).connect();
                LockHold hold = client.lock("job").lock()) {
            List<CompletableFuture<LockHold>> waiting = Stream.generate(
                            () -> narrow.lock("job").lockAsync())
                    .limit(3)
                    .toList();
            Await.until("one is refused", () -> waiting.stream().anyMatch(CompletableFuture::isDone));
            assertThat(waiting)
                    .filteredOn(CompletableFuture::isDone)
                    .singleElement()
                    .satisfies(it -> assertThat(it.exceptionNow())
                            .isInstanceOf(NotAppliedException.class)
                            .hasMessageContaining("lockWaitersMax"));
            assertThat(hold.isHeld()).isTrue();
            waiting.forEach(it -> it.cancel(true));
        }
    }

    @Test
    void an_empty_name_is_refused() {
        assertThatThrownBy(() -> client.lock("")).isInstanceOf(IllegalArgumentException.class);
    }
}
