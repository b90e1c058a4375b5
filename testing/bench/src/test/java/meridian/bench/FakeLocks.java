package meridian.bench;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Address;
import meridian.bench.lock.Hold;
import meridian.bench.lock.LockClient;
import meridian.bench.lock.LockClients;
import meridian.bench.lock.LockLibrary;

/** In-process locks with a queue each. They can be set to grant or to refuse every request. */
public final class FakeLocks implements LockLibrary, AutoCloseable {
    public final AtomicLong releases = new AtomicLong();
    public final AtomicInteger disconnected = new AtomicInteger();
    public final AtomicInteger refusals = new AtomicInteger();
    public final Set<String> names = ConcurrentHashMap.newKeySet();
    volatile boolean grantsToAll;

    private final Map<String, Queue<CompletableFuture<Hold>>> lines = new HashMap<>();
    private final ExecutorService responses = Executors.newSingleThreadExecutor();

    @Override
    public LockClients connect(List<Address> endpoints, int clients) {
        return new LockClients() {
            @Override
            public LockClient of(int client) {
                return FakeLocks.this::acquire;
            }

            @Override
            public void close() {
                disconnected.incrementAndGet();
            }
        };
    }

    private synchronized CompletableFuture<Hold> acquire(String name) {
        names.add(name);
        CompletableFuture<Hold> reported = new CompletableFuture<>();
        if (refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            responses.execute(() -> reported.completeExceptionally(new IllegalStateException("no leader")));
            return reported;
        }
        Queue<CompletableFuture<Hold>> line = lines.computeIfAbsent(name, _ -> new ArrayDeque<>());
        line.add(reported);
        if (grantsToAll || line.size() == 1) {
            report(name, reported);
        }
        return reported;
    }

    private void report(String name, CompletableFuture<Hold> reported) {
        responses.execute(() -> reported.complete(() -> release(name)));
    }

    private synchronized CompletableFuture<?> release(String name) {
        releases.incrementAndGet();
        Queue<CompletableFuture<Hold>> line = lines.getOrDefault(name, new ArrayDeque<>());
        line.poll();
        if (!grantsToAll && !line.isEmpty()) {
            report(name, line.element());
        }
        return CompletableFuture.runAsync(() -> {}, responses);
    }

    @Override
    public void close() {
        responses.shutdownNow();
    }
}
