package meridian.store.watch;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.store.StoreError;
import meridian.store.Watcher;
import org.jspecify.annotations.Nullable;

/**
 * A watcher whose caller may lose the permission. Each poll takes the events and then checks the permission in a state
 * at least as new, so that no event after the revocation is ever delivered.
 */
public final class AuthorizedWatcher implements Watcher {
    private final Watcher watcher;
    private final Supplier<Optional<StoreError>> authorizer;
    private volatile @Nullable StoreError refusal;

    public AuthorizedWatcher(Watcher watcher, Supplier<Optional<StoreError>> authorizer) {
        this.watcher = watcher;
        this.authorizer = authorizer;
    }

    @Override
    public Batch poll(int maxBytes) {
        if (refusal != null) {
            return new Batch(List.of(), createdRevision());
        }
        Batch batch = watcher.poll(maxBytes);
        Optional<StoreError> refused = authorizer.get();
        if (refused.isEmpty()) {
            return batch;
        }
        refusal = refused.get();
        watcher.close();
        return new Batch(List.of(), createdRevision());
    }

    @Override
    public boolean isReadyInMemory() {
        return refusal != null || watcher.isReadyInMemory();
    }

    @Override
    public long createdRevision() {
        return watcher.createdRevision();
    }

    @Override
    public Optional<StoreError> ending() {
        return refusal != null ? Optional.ofNullable(refusal) : watcher.ending();
    }

    @Override
    public void sync() {
        watcher.sync();
    }

    @Override
    public boolean isSyncing() {
        return watcher.isSyncing();
    }

    @Override
    public void close() {
        watcher.close();
    }
}
