package meridian.coordination;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Store;

/** An election: candidates stand in the queue, the first one leads and says what it wants to be known by. */
public final class Election {
    private final QueuedResource resource;
    private final Store store;
    private final Keys keys;

    Election(QueuedResource resource, Bytes name) {
        this.resource = resource;
        this.store = resource.store();
        this.keys = Keys.of(name);
    }

    /** Stands for election with a session; ends when it leads, or never will. */
    public Claim<Acquisition> campaign(long lease, Bytes value) {
        return resource.enter(keys, QueuedResource.request(keys, lease, new AcquireMode.Leading(value), true));
    }

    /** The leader says something else. Says whether it still led. */
    public CompletableFuture<Reply<Boolean>> proclaim(Hold leader, Bytes value) {
        return resource.write(leader, value);
    }

    /** The leader steps down. Says whether it still led. */
    public CompletableFuture<Reply<Boolean>> resign(Hold leader) {
        return resource.release(leader, new AcquireMode.Leading(Bytes.EMPTY));
    }

    /** Who leads, linearizably. */
    public CompletableFuture<Reply<Optional<KeyValue>>> leader() {
        RangeQuery first = new RangeQuery(
                keys.all(),
                0,
                1,
                RangeQuery.SortTarget.CREATE_REVISION,
                RangeQuery.SortOrder.ASCENDING,
                false,
                false,
                0,
                0,
                0,
                0,
                false);
        return store.read(first)
                .thenApply(reply -> reply.map(read -> read.keyValues().stream().findFirst()));
    }

    /** Follows who leads, from a state that is at least as new as this call. Ends when it is closed. */
    public Observation observe(LeaderObserver observer) {
        Observation observation = new Observation(resource.queues(), keys, observer);
        // Only brings this node up to date: what it has applied then is what the queue begins with.
        store.read(RangeQuery.of(KeyRange.single(keys.prefix()))).whenComplete((_, _) -> observation.begin());
        return observation;
    }
}
