package meridian.base;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serial executor: runs turns of work after signals, never two at a time. Each turn sees the previous turn's writes. A
 * turn that would have to block requests that the next one run on a blocking executor.
 */
public final class SerialTask {
    private final Turn turn;
    private final Executor usual;
    private final Executor blocking;

    /** Signals not yet handled by a turn; the caller that makes it positive starts a turn. */
    private final AtomicInteger signals = new AtomicInteger();

    public SerialTask(Turn turn, Executor usual, Executor blocking) {
        this.turn = turn;
        this.usual = usual;
        this.blocking = blocking;
    }

    /** For turns that all run on the same executor. */
    public static SerialTask of(Runnable turn, Executor executor) {
        return new SerialTask(
                _ -> {
                    turn.run();
                    return false;
                },
                executor,
                executor);
    }

    /** Does the pending work. */
    public interface Turn {
        /** @return whether the next turn has to block, and is due at once */
        boolean take(boolean mayBlock);
    }

    /** Signals work: a turn will start after this call. */
    public void signal() {
        if (signals.getAndIncrement() == 0) {
            usual.execute(this::runUsual);
        }
    }

    private void runUsual() {
        run(false);
    }

    private void runBlocking() {
        run(true);
    }

    private void run(boolean mayBlock) {
        int responded = signals.get();
        if (take(mayBlock, responded)) {
            // The signals are kept, so that no other turn starts before this one.
            continueOn(blocking, this::runBlocking);
        } else if (mayBlock || signals.addAndGet(-responded) != 0) {
            // A blocking turn skips all non-blocking work, whenever that arrived.
            continueOn(usual, this::runUsual);
        }
    }

    /** A turn that throws must not prevent the turns for later signals. */
    private boolean take(boolean mayBlock, int responded) {
        try {
            return turn.take(mayBlock);
        } catch (RuntimeException | Error e) {
            if (signals.addAndGet(-responded) != 0) {
                continueOn(usual, this::runUsual);
            }
            throw e;
        }
    }

    /** An executor may be shut down during a turn, which ends the turns. */
    private static void continueOn(Executor executor, Runnable next) {
        try {
            executor.execute(next);
        } catch (RejectedExecutionException e) {
            if (!(executor instanceof ExecutorService service && service.isShutdown())) {
                throw e;
            }
        }
    }
}
