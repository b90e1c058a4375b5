package meridian.coordination;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Store;

/** Leader election: candidates queue up, and the first one leads and proclaims a value. */
public final class Election {
    private final QueuedResource resource;
    private final Store store;
    private final Keys keys;

    Election(QueuedResource resource, Bytes name) {
        this.resource = resource;
        this.store = resource.store();
        this.keys = Keys.of(name);
    }

    /** Campaigns with a session; completes when it leads, or never will. */
    public Claim<Acquisition> campaign(long lease, Bytes value) {
        return resource.enter(keys, QueuedResource.request(keys, lease, new AcquireMode.Leading(value), true));
    }

    /** Proclaims a new value. Returns whether it was still the leader. */
    public CompletableFuture<Reply<Boolean>> proclaim(Hold leader, Bytes value) {
        return resource.write(leader, value);
    }

    /** Resigns. Returns whether it was still the leader. */
    public CompletableFuture<Reply<Boolean>> resign(Hold leader) {
        return resource.release(leader, new AcquireMode.Leading(Bytes.EMPTY));
    }

    /** The current leader, read linearizably. */
    public CompletableFuture<Reply<Optional<KeyValue>>> leader() {
        RangeQuery first = new RangeQuery(
                keys.all(),
                0,
                1,
                RangeQuery.SortTarget.CREATE_REVISION,
                RangeQuery.SortOrder.ASCENDING,
                false,
                false,
                RangeQuery.Bounds.NONE,
                false);
        return store.read(first)
                .thenApply(reply -> reply.map(read -> read.keyValues().stream().findFirst()));
    }

    /** Observes the leader until closed, from a state that is at least as new as this call. */
    public Observation observe(LeaderObserver observer) {
        Observation observation = new Observation(resource.queues(), keys, observer);
        // Only a read barrier: the queue starts from the state applied by then.
        store.read(RangeQuery.of(KeyRange.single(keys.prefix()))).whenComplete((_, _) -> observation.begin());
        return observation;
    }
}
