package meridian.client;

import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import meridian.client.internal.AcquireStrategy;
import meridian.client.internal.Deadline;
import meridian.client.internal.ReentrantHold;
import meridian.client.internal.Tasks;

/**
 * A lock that at most one in the whole cluster holds; first come, first served. Each holding has a greater {@link Fence}
 * than those before it.
 *
 * <pre>{@code
 * try (LockHold hold = client.lock("nightly").lock()) {
 *     client.kv().txn().ifHeld(hold).then(Operation.put("report", "done")).commit();
 * }
 * }</pre>
 *
 * <p>It belongs to the thread that took it: the same thread may take it again, which changes nothing in the cluster, and
 * has to give it back as often. All other threads wait, those of this client too. All locks of the same name and session
 * that one client makes are the same lock. What {@code lockAsync} takes belongs to no thread, and cannot be taken again.
 *
 * <p>It stands in the same queue as etcd's tools and clients, so one name must not continue another with a slash: the lock
 * {@code a} and the lock {@code a/b} share keys. An election of the same name stands there too.
 */
public final class FencedLock {
    private final Bytes name;
    private final AcquireStrategy entrance;
    private final Map<Thread, Deque<LockHold>> holds = new ConcurrentHashMap<>();

    FencedLock(Bytes name, AcquireStrategy entrance) {
        this.name = name;
        this.entrance = entrance;
    }

    /** Returns the lock's name. */
    public Bytes name() {
        return name;
    }

    /**
     * Waits until the lock is held. An interrupt cancels the wait, and leaves nothing in the queue.
     *
     * @throws SessionLostException if the session ends meanwhile, or if this thread holds the lock through a lost
     *     session and has not closed that hold yet
     */
    public LockHold lock() throws InterruptedException {
        return take(Deadline.none()).orElseThrow(() -> new IllegalStateException("an unbounded wait timed out"));
    }

    /** Acquires the lock if it is free. */
    public Optional<LockHold> tryLock() {
        Thread self = Thread.currentThread();
        Optional<LockHold> again = again(self);
        return again.isPresent() ? again : entrance.enterNow(self).map(it -> opened(self, it));
    }

    /** Acquires the lock like {@link #lock}. The result is empty if the timeout expires first. */
    public Optional<LockHold> tryLock(Duration timeout) throws InterruptedException {
        return take(Deadline.in(timeout));
    }

    private Optional<LockHold> take(Deadline deadline) throws InterruptedException {
        Thread self = Thread.currentThread();
        Optional<LockHold> again = again(self);
        return again.isPresent() ? again : entrance.enter(self, deadline).map(it -> opened(self, it));
    }

    private Optional<LockHold> again(Thread self) {
        return entrance.heldBy(self).map(holding -> {
            holding.takeAgain();
            return opened(self, holding);
        });
    }

    private LockHold opened(Thread self, ReentrantHold holding) {
        LockHold hold = new LockHold(holding, gone -> forget(self, gone));
        holds.compute(self, (thread, before) -> {
            Deque<LockHold> mine = before == null ? new ConcurrentLinkedDeque<>() : before;
            mine.push(hold);
            return mine;
        });
        return hold;
    }

    private void forget(Thread owner, LockHold hold) {
        holds.computeIfPresent(owner, (thread, mine) -> {
            mine.remove(hold);
            return mine.isEmpty() ? null : mine;
        });
    }

    /** Runs {@link #lock} asynchronously. Canceling the future cancels the wait; an undelivered hold is closed. */
    public CompletableFuture<LockHold> lockAsync() {
        return Tasks.start(
                entrance.calls().executor(),
                () -> new LockHold(entrance.enter(null, Deadline.none()).orElseThrow()),
                LockHold::close);
    }

    /** Runs {@link #tryLock(Duration)} asynchronously. Canceling the future cancels the wait. */
    public CompletableFuture<Optional<LockHold>> tryLockAsync(Duration timeout) {
        return Tasks.start(
                entrance.calls().executor(),
                () -> entrance.enter(null, Deadline.in(timeout)).map(LockHold::new),
                unwanted -> unwanted.ifPresent(LockHold::close));
    }

    /**
     * Closes this thread's most recent hold of this object.
     *
     * @throws IllegalMonitorStateException if it has none
     * @throws SessionLostException if the lock was lost before
     */
    public void unlock() {
        LockHold last = lastOf(Thread.currentThread())
                .orElseThrow(() -> new IllegalMonitorStateException("this thread does not hold the lock " + name
                        + ": only the thread that locked it may unlock it"));
        boolean wasHeld = last.isHeld();
        last.close();
        if (!wasHeld) {
            throw new SessionLostException("the lock " + name + " was lost before it was released", null);
        }
    }

    /** Returns whether this thread holds it, as far as this process knows. */
    public boolean isHeldByCurrentThread() {
        return lastOf(Thread.currentThread()).filter(LockHold::isHeld).isPresent();
    }

    private Optional<LockHold> lastOf(Thread self) {
        return Optional.ofNullable(holds.get(self)).map(Deque::peek);
    }
}
