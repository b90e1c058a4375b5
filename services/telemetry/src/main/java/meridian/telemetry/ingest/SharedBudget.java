package meridian.telemetry.ingest;

import java.util.HashMap;
import java.util.Map;

/** A memory budget of which one application gets half. */
final class SharedBudget {
    private final long bytesMax;
    private final Map<String, Long> held = new HashMap<>();
    private long total;

    SharedBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    synchronized boolean tryAcquire(String application, long bytes) {
        boolean fits = total + bytes <= bytesMax && held.getOrDefault(application, 0L) + bytes <= bytesMax / 2;
        if (fits) {
            release(application, -bytes);
        }
        return fits;
    }

    synchronized void release(String application, long bytes) {
        total -= bytes;
        held.merge(application, -bytes, Long::sum);
        held.remove(application, 0L);
    }
}
