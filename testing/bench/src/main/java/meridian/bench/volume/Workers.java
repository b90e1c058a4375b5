package meridian.bench.volume;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.bench.BenchFailure;
import meridian.server.Tasks;

/** Runs idempotent requests concurrently, and prints their progress. */
record Workers(PrintWriter out) {
    private static final int ATTEMPTS_MAX = 60;
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(30);

    interface Request {
        void send(int worker, long number) throws IOException;
    }

    void run(VolumeCluster cluster, int workers, long from, long to, Request request) {
        AtomicLong next = new AtomicLong(from);
        AtomicLong retries = new AtomicLong();
        AtomicReference<String> error = new AtomicReference<>("");
        Supplier<String> retried = () -> retries.get() == 0 ? "" : "; " + retries + " retries, the last after " + error;
        CompletableFuture<?> all = CompletableFuture.allOf(IntStream.range(0, workers)
                .mapToObj(worker -> Tasks.run(() -> {
                    try {
                        for (long number = next.getAndIncrement(); number < to; number = next.getAndIncrement()) {
                            send(request, worker, number, failure -> {
                                cluster.requireAlive();
                                retries.incrementAndGet();
                                error.set(failure.toString());
                            });
                        }
                    } finally {
                        next.set(to);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new));
        await(
                all,
                PROGRESS_INTERVAL,
                () -> out.println("    " + (next.get() - from) + " of " + (to - from) + " requests" + retried.get()));
        if (retries.get() > 0) {
            out.println("    " + (to - from) + " requests" + retried.get());
        }
    }

    private static void send(Request request, int worker, long number, Consumer<Exception> failed) {
        for (int attempt = 1; ; attempt++) {
            try {
                request.send(worker, number);
                return;
            } catch (IOException | StatusRuntimeException e) {
                failed.accept(e);
                if (attempt == ATTEMPTS_MAX) {
                    throw new BenchFailure("A request failed " + attempt + " times: " + e, e);
                }
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    /** Waits for the work, and runs an action at intervals meanwhile. */
    static void await(CompletableFuture<?> work, Duration interval, Runnable meanwhile) {
        try {
            while (!work.thenApply(_ -> true)
                    .completeOnTimeout(false, interval.toMillis(), TimeUnit.MILLISECONDS)
                    .join()) {
                meanwhile.run();
            }
        } catch (CompletionException e) {
            throw new BenchFailure(Tasks.messageOf(e), e);
        }
    }
}
