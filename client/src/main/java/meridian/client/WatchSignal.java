package meridian.client;

import java.util.List;

/** A notification from a {@link Watch}. */
public sealed interface WatchSignal {
    /**
     * Changes in order: all changes of a revision together, without gaps or duplicates.
     *
     * @param revision the revision of the last change
     */
    record Changes(List<Change> changes, long revision) implements WatchSignal {
        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /**
     * Undelivered changes have been compacted. The watch has ended: read the keys again, and watch from the revision
     * after that read's.
     *
     * @param revision the oldest one that can still be watched
     */
    record Compacted(long revision) implements WatchSignal {}
}
