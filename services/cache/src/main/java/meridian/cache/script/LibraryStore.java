package meridian.cache.script;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;

/** Holds the function libraries of all shards as one value. */
public interface LibraryStore {
    /**
     * Returns the encoded libraries, or no bytes if there are none. It never blocks, and returns the same instance
     * until they change.
     */
    Bytes get();

    /** Changes the libraries atomically. It may block, and may call the function several times. */
    void update(UnaryOperator<Bytes> change);

    static LibraryStore inMemory() {
        AtomicReference<Bytes> value = new AtomicReference<>(Bytes.EMPTY);
        return new LibraryStore() {
            @Override
            public Bytes get() {
                return Objects.requireNonNull(value.get());
            }

            @Override
            public void update(UnaryOperator<Bytes> change) {
                value.updateAndGet(change);
            }
        };
    }
}
