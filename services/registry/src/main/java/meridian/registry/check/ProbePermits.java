package meridian.registry.check;

import java.util.HashMap;
import java.util.Map;

/** Limits concurrent probes. One service gets a quarter, so that its silent instances do not stop the checks of others. */
final class ProbePermits {
    private final int max;
    private final Map<String, Integer> byService = new HashMap<>();
    private int total;

    ProbePermits(int max) {
        this.max = max;
    }

    synchronized boolean tryAcquire(String service) {
        if (total >= max || byService.getOrDefault(service, 0) >= Math.ceilDiv(max, 4)) {
            return false;
        }
        total++;
        byService.merge(service, 1, Integer::sum);
        return true;
    }

    synchronized void release(String service) {
        total--;
        byService.computeIfPresent(service, (_, count) -> count == 1 ? null : count - 1);
    }
}
