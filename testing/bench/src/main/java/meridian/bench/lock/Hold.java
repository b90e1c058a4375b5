package meridian.bench.lock;

import java.util.concurrent.CompletableFuture;

/** A held lock or leadership. */
@FunctionalInterface
public interface Hold {
    /** Releases it. The future completes when the system has confirmed that. */
    CompletableFuture<?> release();
}
