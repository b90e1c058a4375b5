package meridian.coordination;

import meridian.base.Bytes;
import meridian.base.Randomness;
import meridian.store.Store;

/**
 * Locks, semaphores, elections, latches, barriers and shared values on one node. They are created on demand and cost
 * nothing while unused; names are arbitrary bytes, and a name identifies one object. It does not own the store; close
 * it before the store.
 */
public final class Coordination implements AutoCloseable {
    private final Threads threads;
    private final QueuedResource resource;
    private final SharedValues sharedValues;

    Coordination(Store store, CoordinationConfig config, Threads threads, Randomness randomness) {
        this.threads = threads;
        this.resource = new QueuedResource(store, config, threads, randomness);
        this.sharedValues = new SharedValues(store, config);
    }

    public static Coordination open(Store store, CoordinationConfig config, Randomness randomness) {
        return new Coordination(store, config, new QueueThreads(config.threads()), randomness);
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
