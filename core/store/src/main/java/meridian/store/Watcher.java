package meridian.store;

import java.util.List;
import java.util.Optional;

/**
 * Watches a range: events come in revision order, once each, without gaps, and all events of a revision together.
 *
 * <p>The owner pulls at its own pace, so a slow one uses bounded memory: unconsumed events are reread from the store's
 * history. It is notified when events are available.
 */
public interface Watcher extends AutoCloseable {
    /**
     * Returns the available events, up to about {@code maxBytes} of keys and values, but always whole revisions. After
     * an empty batch the listener is called when more are available. Must not be called concurrently; may read the
     * disk, so never on an event loop unless {@link #isReadyInMemory()}.
     */
    Batch poll(int maxBytes);

    /** Returns whether {@link #poll} would return without reading the disk. */
    boolean isReadyInMemory();

    /** Returns the revision the watcher was created at: its events are newer unless it asked for older ones. */
    long createdRevision();

    /** Asks the watcher to advance to the current revision of its replicas. */
    default void sync() {}

    /**
     * Returns whether it has yet to advance after {@link #sync}, or waits for its {@link #createdRevision}. Its owner keeps polling it
     * when the listener is called.
     */
    default boolean isSyncing() {
        return false;
    }

    /** Returns why the watcher was canceled; empty while it is active. */
    Optional<StoreError> ending();

    @Override
    void close();

    /** @param revision everything up to here was scanned: a watch that resumes after it misses nothing */
    record Batch(List<WatchEvent> events, long revision) {}

    /**
     * Learns that a watcher that returned an empty batch, or was never polled, has events or was canceled. It may be called
     * spuriously, and must not block.
     */
    @FunctionalInterface
    interface Listener {
        void ready(Watcher watcher);
    }
}
