package meridian.coordination;

import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Bytes;
import meridian.base.Randomness;
import meridian.store.Store;

/**
 * Locks, semaphores, elections, latches, barriers and shared values on one node. They are created on demand and cost
 * nothing while unused; names are arbitrary bytes, and a name identifies one object. It does not own the store; close
 * it before the store.
 */
public final class Coordination implements AutoCloseable {
    private final CoordinationConfig config;
    private final AtomicLong queueBytes;
    private final Threads threads;
    private final QueuedResource resource;
    private final SharedValues sharedValues;

    Coordination(Store store, CoordinationConfig config, Threads threads, Randomness randomness) {
        this(store, config, threads, randomness, new AtomicLong());
    }

    private Coordination(
            Store store, CoordinationConfig config, Threads threads, Randomness randomness, AtomicLong queueBytes) {
        this.config = config;
        this.queueBytes = queueBytes;
        this.threads = threads;
        this.resource = new QueuedResource(store, config, threads, randomness, queueBytes);
        this.sharedValues = new SharedValues(store, config);
    }

    public static Coordination open(Store store, CoordinationConfig config, Randomness randomness) {
        return new Coordination(store, config, new QueueThreads(config.threads()), randomness);
    }

    /** Opens one for another space of this node. Their queues share the memory limit. */
    public Coordination openForSpace(Store space, Randomness randomness) {
        return new Coordination(space, config, new QueueThreads(config.threads()), randomness, queueBytes);
    }

    public FencedLock lock(Bytes name) {
        return new FencedLock(resource, name);
    }

    public Semaphore semaphore(Bytes name) {
        return new Semaphore(resource, name);
    }

    public Latch latch(Bytes name) {
        return new Latch(resource, sharedValues, name);
    }

    public Barrier barrier(Bytes name) {
        return new Barrier(resource, name);
    }

    public SharedReference reference(Bytes key) {
        return new SharedReference(sharedValues, key);
    }

    public SharedLong number(Bytes key) {
        return new SharedLong(sharedValues, key);
    }

    public Election election(Bytes name) {
        return new Election(resource, name);
    }

    @Override
    public void close() {
        resource.close();
        threads.close();
    }
}
