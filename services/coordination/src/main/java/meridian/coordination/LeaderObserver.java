package meridian.coordination;

import java.util.Optional;
import meridian.store.KeyValue;
import meridian.store.StoreError;

/** Observes an election's leader. Called by one thread at a time, which it must not block. */
public interface LeaderObserver {
    /**
     * The first call reports the current leader, later ones each change: another leader, none, or a new value.
     *
     * @param revision the revision of that state
     */
    void leads(Optional<KeyValue> leader, long revision);

    /** No more calls follow. */
    void refused(StoreError error);
}
