package meridian.cache.data;

/** A value with elements, which tracks its memory usage. */
public abstract sealed class Collection permits ByteList, ByteSet, ByteHash, SortedSet, Stream {
    private static final int OVERHEAD = 64;

    private long bytes = OVERHEAD;
    private long reported;

    public abstract Type type();

    public abstract int size();

    public final boolean isEmpty() {
        return size() == 0;
    }

    final void grew(long by) {
        bytes += by;
    }

    public final long bytes() {
        return bytes;
    }

    /** Its growth since the last call. */
    final long report() {
        long growth = bytes - reported;
        reported = bytes;
        return growth;
    }

    /** Stops its accounting. Returns the bytes reported so far. */
    final long reset() {
        long all = reported;
        reported = 0;
        return all;
    }
}
