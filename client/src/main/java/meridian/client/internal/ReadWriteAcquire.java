package meridian.client.internal;

import java.util.Map;
import java.util.Optional;
import meridian.client.Bytes;
import meridian.client.internal.DedicatedSessions.Won;
import meridian.protocol.AcquireRequest;
import org.jspecify.annotations.Nullable;

/** Acquires one side of a read-write lock. Each hold has its own entry in the cluster's queue. */
public final class ReadWriteAcquire implements AcquireStrategy, ReentrantHold.Release {
    private final DedicatedSessions places;
    private final Bytes name;
    private final Side side;
    private final Map<Owner, ReentrantHold> owners;

    /** @param owners the holds of this client's threads, on both sides of all locks */
    public ReadWriteAcquire(DedicatedSessions places, Bytes name, Side side, Map<Owner, ReentrantHold> owners) {
        this.places = places;
        this.name = name;
        this.side = side;
        this.owners = owners;
    }

    public enum Side {
        READ,
        WRITE;

        Side other() {
            return this == READ ? WRITE : READ;
        }
    }

    /** A thread that holds a side of a lock. */
    public record Owner(Bytes name, Side side, Thread thread) {}

    private AcquireRequest demand() {
        AcquireRequest.Builder demand = AcquireRequest.newBuilder().setName(name.wire());
        return switch (side) {
            case READ ->
                demand.setShared(AcquireRequest.Shared.getDefaultInstance()).build();
            case WRITE ->
                demand.setExclusive(AcquireRequest.Exclusive.getDefaultInstance())
                        .build();
        };
    }

    @Override
    public Calls calls() {
        return places.calls();
    }

    @Override
    public Optional<ReentrantHold> heldBy(Thread thread) {
        return Optional.ofNullable(owners.get(new Owner(name, side, thread)));
    }

    @Override
    public Optional<ReentrantHold> enter(@Nullable Thread owner, Deadline deadline) throws InterruptedException {
        requireNotOnOtherSide(owner);
        return places.acquire(demand(), deadline).map(won -> begin(owner, won));
    }

    @Override
    public Optional<ReentrantHold> enterNow(@Nullable Thread owner) {
        requireNotOnOtherSide(owner);
        return places.acquireNow(demand()).map(won -> begin(owner, won));
    }

    private void requireNotOnOtherSide(@Nullable Thread owner) {
        if (owner != null && owners.containsKey(new Owner(name, side.other(), owner))) {
            throw new IllegalMonitorStateException("this thread holds the other side of the lock " + name
                    + " and would wait for itself: let it close that hold first");
        }
    }

    private ReentrantHold begin(@Nullable Thread owner, Won won) {
        ReentrantHold holding = new ReentrantHold(calls(), won.ticket(), owner, this);
        if (owner != null) {
            owners.put(new Owner(name, side, owner), holding);
        }
        holding.begin();
        return holding;
    }

    @Override
    public boolean release(ReentrantHold holding) {
        forget(holding);
        return holding.ticket().session().endQuietly();
    }

    /** It stays with its thread until that has noticed the loss. */
    @Override
    public void lost(ReentrantHold holding) {
        holding.ticket().session().end(Deadline.in(calls().settings().timeLimit()));
    }

    @Override
    public void noticed(ReentrantHold holding) {
        forget(holding);
    }

    private void forget(ReentrantHold holding) {
        holding.owner().ifPresent(owner -> owners.remove(new Owner(name, side, owner), holding));
    }
}
