package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PooledLoopTest {
    private static final long NEVER = 3_600_000;

    private final Semaphore turns = new Semaphore(0);

    @Test
    void a_turn_comes_when_it_is_due() throws InterruptedException {
        PooledLoop loop = new PooledLoop(() -> {
            turns.release();
            return 1;
        });
        loop.start();
        turns.acquire(5);
        Cluster.get(loop.stop());
    }

    @Test
    void no_wake_up_is_lost_and_no_two_turns_overlap() {
        AtomicInteger given = new AtomicInteger();
        AtomicInteger seen = new AtomicInteger();
        AtomicInteger within = new AtomicInteger();
        AtomicBoolean overlapped = new AtomicBoolean();
        PooledLoop loop = new PooledLoop(() -> {
            overlapped.compareAndSet(false, within.incrementAndGet() > 1);
            seen.set(given.get());
            LockSupport.parkNanos(10_000);
            within.decrementAndGet();
            return NEVER;
        });
        loop.start();
        for (int round = 0; round < 100; round++) {
            IntStream.range(0, 100).parallel().forEach(_ -> {
                given.incrementAndGet();
                loop.wake();
            });
            Cluster.await("a turn has seen the last", () -> seen.get() == given.get());
        }
        Cluster.get(loop.stop());
        assertThat(overlapped).isFalse();
    }

    @Test
    void a_wake_up_during_a_turn_brings_another() throws InterruptedException {
        Semaphore mayEnd = new Semaphore(0);
        PooledLoop loop = new PooledLoop(() -> {
            turns.release();
            mayEnd.acquireUninterruptibly();
            return NEVER;
        });
        loop.start();
        turns.acquire();
        loop.wake();
        mayEnd.release(2);
        turns.acquire();
        Cluster.get(loop.stop());
    }

    @Test
    void turns_that_block_hold_up_no_other_loop_and_a_stop_interrupts_them() throws InterruptedException {
        AtomicInteger interrupted = new AtomicInteger();
        List<PooledLoop> loops = Stream.generate(() -> new PooledLoop(() -> {
                    turns.release();
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException e) {
                        interrupted.incrementAndGet();
                    }
                    return 0;
                }))
                .limit(20)
                .toList();
        loops.forEach(PooledLoop::start);
        turns.acquire(20);
        loops.forEach(loop -> Cluster.get(loop.stop()));
        assertThat(interrupted).hasValue(20);
        assertThat(turns.availablePermits()).isZero();
    }

    @Test
    void a_loop_that_was_stopped_does_not_start() {
        PooledLoop loop = new PooledLoop(() -> {
            turns.release();
            return NEVER;
        });
        CompletableFuture<Void> stopped = loop.stop();
        loop.start();
        loop.wake();
        assertThat(stopped).isDone();
        assertThat(turns.availablePermits()).isZero();
    }
}
