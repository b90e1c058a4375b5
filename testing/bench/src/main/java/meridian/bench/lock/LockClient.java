package meridian.bench.lock;

import java.util.concurrent.CompletableFuture;

/** A client with its own session, which can acquire a lock or a leadership. */
@FunctionalInterface
public interface LockClient {
    /** Queues for this name. The future completes when the client holds it. */
    CompletableFuture<Hold> acquire(String name);
}
