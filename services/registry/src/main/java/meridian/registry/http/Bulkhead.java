package meridian.registry.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import meridian.registry.catalog.RegistryException;
import meridian.server.AdminRequest;
import meridian.server.Tasks;
import meridian.server.Watchdog;

/** A thread and a memory limit for one class of requests, so that slow reads cannot delay heartbeats. */
final class Bulkhead {
    private final String name;
    private final ThreadPoolExecutor executor;
    private final Semaphore bytes;

    Bulkhead(String name, int threads, int bytesMax) {
        this.name = name;
        this.bytes = new Semaphore(bytesMax);
        this.executor = new ThreadPoolExecutor(
                threads,
                threads,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Tasks.threads("registry-" + name + "-"));
        executor.allowCoreThreadTimeOut(true);
    }

    /** Its queue is bounded by {@link #admit}. */
    ExecutorService executor() {
        return executor;
    }

    void watchWith(Watchdog watchdog) {
        watchdog.watch("registry", name, executor);
    }

    /** The request counts until its work has ended, even if the client disconnects. */
    <T> CompletableFuture<T> admit(AdminRequest request, Supplier<CompletableFuture<T>> work) {
        int size = (int) request.size();
        if (!bytes.tryAcquire(size)) {
            throw RegistryException.overloaded(
                    "Too many " + name + " are in progress: retry, or raise registry.buffers.");
        }
        return CompletableFuture.completedFuture(work)
                .thenCompose(Supplier::get)
                .whenComplete((_, _) -> bytes.release(size));
    }
}
