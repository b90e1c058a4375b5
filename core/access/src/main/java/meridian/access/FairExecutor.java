package meridian.access;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import meridian.base.AddressBlock;
import meridian.base.Limit;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/**
 * A small thread pool for slow tasks, with round-robin fairness between clients. A client that submits many tasks
 * delays only itself; when the queue is full, its newest task is rejected.
 */
public final class FairExecutor implements AutoCloseable {
    private static final long IDLE_SECONDS = 10;

    private final Limit limit;

    /** Its queue needs no bound: there is one run for each waiting task. */
    private final ThreadPoolExecutor threads;

    /** In round-robin order; only clients with tasks are present. */
    private final Map<AddressBlock, Deque<Task<?>>> waiting = new LinkedHashMap<>();

    private int count;

    /** @param limit how many tasks may wait */
    public FairExecutor(int size, Limit limit, ThreadFactory factory) {
        this.limit = limit;
        this.threads = new ThreadPoolExecutor(
                size, size, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    private record Task<T>(Supplier<T> work, CompletableFuture<T> result) {
        void run() {
            try {
                result.complete(work.get());
            } catch (RuntimeException | Error e) {
                Tasks.report(e);
                result.completeExceptionally(e);
            }
        }
    }

    /** Fails with {@link RejectedExecutionException} if the queue is full, possibly after the task was queued. */
    public <T> CompletableFuture<T> run(AddressBlock client, Supplier<T> work) {
        Task<T> task = new Task<>(work, new CompletableFuture<>());
        Task<?> givenUp = add(client, task);
        if (givenUp != null) {
            // Its run goes to the task that displaced it.
            givenUp.result.completeExceptionally(new RejectedExecutionException(limit.exceeded(limit.max() + 1)));
        } else {
            try {
                threads.execute(this::runNext);
            } catch (RejectedExecutionException e) {
                task.result.completeExceptionally(e);
            }
        }
        return task.result;
    }

    /** Returns the evicted task, if any; it may be this one. */
    private synchronized @Nullable Task<?> add(AddressBlock client, Task<?> task) {
        waiting.computeIfAbsent(client, _ -> new ArrayDeque<>()).addLast(task);
        if (count < limit.max()) {
            count++;
            return null;
        }
        Map.Entry<AddressBlock, Deque<Task<?>>> longest = waiting.entrySet().stream()
                .max(Comparator.comparingInt(each -> each.getValue().size()))
                .orElseThrow();
        Task<?> last = longest.getValue().removeLast();
        if (longest.getValue().isEmpty()) {
            waiting.remove(longest.getKey());
        }
        return last;
    }

    private void runNext() {
        Task<?> next = next();
        if (next != null) {
            next.run();
        }
    }

    private synchronized @Nullable Task<?> next() {
        Iterator<Map.Entry<AddressBlock, Deque<Task<?>>>> turns =
                waiting.entrySet().iterator();
        if (!turns.hasNext()) {
            return null;
        }
        Map.Entry<AddressBlock, Deque<Task<?>>> turn = turns.next();
        AddressBlock client = turn.getKey();
        Deque<Task<?>> tasks = turn.getValue();
        turns.remove();
        count--;
        Task<?> next = tasks.removeFirst();
        if (!tasks.isEmpty()) {
            waiting.put(client, tasks);
        }
        return next;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
