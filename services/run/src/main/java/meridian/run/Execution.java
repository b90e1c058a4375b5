package meridian.run;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A process that runs once. */
public interface Execution {
    /** Completes when the process and its descendants have ended. */
    CompletableFuture<Outcome> outcome();

    /** Sends SIGTERM, and SIGKILL after the process's stop timeout. It does not block. */
    void stop();

    /**
     * @param exitCode null unless the process has ended by itself
     * @param leaseExpired whether that may have ended it
     */
    record Outcome(@Nullable Integer exitCode, boolean leaseExpired, String message) {}
}
