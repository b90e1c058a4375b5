package meridian.bench.lock;

import java.util.concurrent.CompletableFuture;

/** What a client holds until it lets go. */
@FunctionalInterface
public interface Hold {
    /** Lets go. The future ends when the system has confirmed it. */
    CompletableFuture<?> release();
}
