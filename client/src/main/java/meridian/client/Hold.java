package meridian.client;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import meridian.client.internal.ReentrantHold;

/**
 * A held lock, semaphore permits or leadership, until it is closed. It ends with its session at the latest. Any thread
 * may close it.
 */
public abstract sealed class Hold implements AutoCloseable permits LockHold, PermitHold, Leadership {
    private final ReentrantHold holding;
    private final AtomicBoolean closed = new AtomicBoolean();

    Hold(ReentrantHold holding) {
        this.holding = holding;
    }

    /** Returns the hold's key. It exists as long as the hold lasts. */
    public final Bytes key() {
        return holding.ticket().key();
    }

    /** Returns the hold's fencing token. */
    public final Fence fence() {
        return holding.ticket().fence();
    }

    /** Returns the hold's session. */
    public final Session session() {
        return holding.ticket().session();
    }

    /**
     * Returns whether it is held, as far as this process knows. False once it was released, and once the session's
     * lease may have expired. True may already be stale when it is used: operations that depend on the hold should
     * check the fence, as {@link Transaction#ifHeld} does.
     */
    public final boolean isHeld() {
        return !closed.get() && holding.isHeld();
    }

    /**
     * Calls the listener, on its own thread, when the hold is lost instead of released: when its session is lost, or
     * its key is deleted. Immediately if that has already happened.
     */
    public final void onLost(Consumer<SessionLostException> listener) {
        holding.onLost(listener);
    }

    /**
     * Releases it. True if it was certainly held until now. False if it was already lost or closed, or if the outcome
     * is unknown; in the last case it ends with its session, and a lock's client keeps retrying until then.
     */
    public final boolean release() {
        if (!closed.compareAndSet(false, true)) {
            return false;
        }
        closing();
        return holding.giveBack();
    }

    /** Calls {@link #release}. */
    @Override
    public final void close() {
        release();
    }

    /** Called once, before it is released. */
    void closing() {
        // Most holds have nothing to notify.
    }

    final ReentrantHold holding() {
        return holding;
    }

    @Override
    public final String toString() {
        return getClass().getSimpleName() + "[" + key() + ", fence " + fence().number() + "]";
    }
}
