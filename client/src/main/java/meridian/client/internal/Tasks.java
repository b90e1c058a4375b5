package meridian.client.internal;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Runs blocking work on its own thread, for asynchronous callers. */
public final class Tasks {
    private Tasks() {}

    /** A blocking task. */
    public interface Task<T> {
        T run() throws InterruptedException;
    }

    /**
     * Passes items to the listener until the source is exhausted or the thread is interrupted; then closes the source.
     */
    public static <T> void notifyEach(Task<Optional<T>> source, Consumer<T> listener, Runnable close) {
        try {
            Optional<T> next = source.run();
            while (next.isPresent()) {
                listener.accept(next.get());
                next = source.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            close.run();
        }
    }

    /** Canceling the future interrupts the task. */
    public static <T> CompletableFuture<T> start(Executor executor, Task<T> task, Consumer<T> unwanted) {
        Running<T> running = new Running<>();
        executor.execute(() -> running.run(task, unwanted));
        return running;
    }

    private static final class Running<T> extends CompletableFuture<T> {
        private volatile boolean cancelled;
        private volatile Thread thread = Thread.currentThread();
        private volatile boolean begun;

        void run(Task<T> task, Consumer<T> unwanted) {
            thread = Thread.currentThread();
            begun = true;
            if (cancelled) {
                return;
            }
            try {
                T result = task.run();
                if (!complete(result)) {
                    unwanted.accept(result);
                }
            } catch (InterruptedException | RuntimeException e) {
                completeExceptionally(e);
            }
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            cancelled = true;
            boolean first = super.cancel(mayInterruptIfRunning);
            if (begun) {
                thread.interrupt();
            }
            return first;
        }
    }
}
