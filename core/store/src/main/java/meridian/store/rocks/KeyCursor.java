package meridian.store.rocks;

import meridian.base.Bytes;

/** Iterates over the keys of a range in order, at one revision. Starts before the first key. */
public interface KeyCursor extends AutoCloseable {
    /** Advances to the next key; false after the last one. */
    boolean next();

    Bytes key();

    Version version();

    @Override
    void close();
}
