package meridian.chaos.host;

import java.nio.file.Path;
import java.util.List;

/**
 * Makes fsync a no-op. No program survives a power loss with that, so it is not a regular fault: it verifies that the
 * harness detects writes acknowledged before they were durable.
 */
record FalseSync(Path library) {
    static FalseSync create() {
        return new FalseSync(Preload.find("libeatmydata.so", "libeatmydata", "eatmydata"));
    }

    /** The command prefix that disables syncs. */
    List<String> enter() {
        return List.of("env", "LD_PRELOAD=" + library, "CHAOS_SANDBOX=off");
    }
}
