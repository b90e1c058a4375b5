package meridian.coordination;

import java.util.concurrent.CompletableFuture;
import meridian.base.Outcome.Refusal;
import meridian.store.Reply;
import org.jspecify.annotations.Nullable;

/**
 * An attempt that may have to wait: to get a lock or permits, to win an election, to pass a barrier or a latch. Its
 * outcome is one of: <ul> <li>done: see the {@code T} <li>refused or not applied: it is not in the queue <li>unknown:
 * it may be in the queue, and so may acquire eventually. A retry with the same lease is safe for locks, elections and
 * barriers, since the lease's key is in the queue only once; revoking the lease removes it for certain </ul>
 *
 * @param <T> the result type on success
 */
public final class Claim<T> {
    private final CompletableFuture<Reply<T>> outcome = new CompletableFuture<>();
    private final Reply<T> whenStopped;
    private boolean cancelled;
    private @Nullable Runnable withdrawal;

    private Claim(Reply<T> whenStopped) {
        this.whenStopped = whenStopped;
    }

    /** A claim that is in the queue while it waits. */
    static <T> Claim<T> queued() {
        return new Claim<>(Reply.unknown("the node is stopping; the key stays in the queue"));
    }

    /** A claim that only observes. */
    static <T> Claim<T> lookingOn() {
        return new Claim<>(Reply.notApplied(Refusal.STOPPED, "the node is stopping"));
    }

    /** Completes on the store's or a queue's thread, which must not be blocked. */
    public CompletableFuture<Reply<T>> outcome() {
        return outcome;
    }

    /** Cancels the claim and leaves the queue, unless it has completed. The outcome shows which. */
    public void cancel() {
        Runnable withdraw;
        synchronized (this) {
            if (cancelled) {
                return;
            }
            cancelled = true;
            withdraw = withdrawal;
        }
        if (withdraw != null) {
            withdraw.run();
        }
    }

    /**
     * From here on it can be withdrawn.
     *
     * @return false if it was already canceled: the caller must then withdraw it
     */
    synchronized boolean waits(Runnable newWithdrawal) {
        withdrawal = newWithdrawal;
        return !cancelled;
    }

    synchronized boolean isCancelled() {
        return cancelled;
    }

    /** The node is stopping: notifies the waiter that it no longer waits here. */
    void stop() {
        end(whenStopped);
    }

    void end(Reply<T> how) {
        outcome.complete(how);
    }

    void end(T how) {
        end(how, Reply.Header.NONE);
    }

    void end(T how, Reply.Header header) {
        end(new Reply.Done<>(how, header));
    }
}
