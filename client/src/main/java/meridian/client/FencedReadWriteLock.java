package meridian.client;

/**
 * A distributed read-write lock: any number of readers, or one writer. It is fair: a reader waits for an earlier
 * writer, even while others read.
 *
 * <p>Both sides are {@link FencedLock}s. Each is reentrant, but a thread that holds one cannot take the other. Each
 * hold has its own session, so it ends independently of other threads' holds. The write side shares its queue with a
 * lock of the same name.
 */
public final class FencedReadWriteLock {
    private final FencedLock readers;
    private final FencedLock writer;

    FencedReadWriteLock(FencedLock readers, FencedLock writer) {
        this.readers = readers;
        this.writer = writer;
    }

    /** Returns the lock's name. */
    public Bytes name() {
        return writer.name();
    }

    /** Returns the shared side. */
    public FencedLock readLock() {
        return readers;
    }

    /** Returns the exclusive side. */
    public FencedLock writeLock() {
        return writer;
    }
}
