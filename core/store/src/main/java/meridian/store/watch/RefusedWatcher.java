package meridian.store.watch;

import java.util.List;
import java.util.Optional;
import meridian.store.StoreError;
import meridian.store.Watcher;

/** A watcher that was refused at creation. */
public record RefusedWatcher(StoreError reason, long createdRevision) implements Watcher {
    @Override
    public Batch poll(int maxBytes) {
        return new Batch(List.of(), createdRevision);
    }

    @Override
    public boolean isReadyInMemory() {
        return true;
    }

    @Override
    public Optional<StoreError> ending() {
        return Optional.of(reason);
    }

    @Override
    public void close() {
        // Nothing to release.
    }
}
