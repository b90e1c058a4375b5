package meridian.edge.telemetry;

/**
 * Observes every completed request and relayed connection. Called on event loops, so it must be fast and never block.
 */
@FunctionalInterface
public interface RequestObserver {
    void ended(Entry entry);
}
