package meridian.store.lease;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import meridian.base.Bytes;
import meridian.base.OnDemandTimer;
import meridian.base.Ticker;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.Submitter;
import meridian.store.Threads;
import meridian.store.lease.LeaseRpc.LeaseResponse;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.state.AppliedListener;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;
import org.jspecify.annotations.Nullable;

/**
 * Tracks lease deadlines while this node is the leader: renews leases and expires overdue ones.
 *
 * <p>Deadlines are in memory only. A new leader gives every lease its full TTL again, counted from after a read barrier
 * of its own term: that is later than any renewal confirmed by an earlier leader, because a leader confirms a renewal
 * only after a barrier that began after it. So no lease expires early while its renewals are confirmed, and none
 * outlives its owner by more than one TTL per leader change.
 *
 * <p>The applied position shows whether a barrier completed under this node's leadership: a later leader completes
 * barriers only after an entry of its own term, and that entry would be applied here by then.
 */
public final class LeaseKeeper implements AppliedListener, Replicator.Responder, AutoCloseable {
    /** A gap this long between two ticks means that the process was paused, and so were all incoming renewals. */
    private static final Duration STANDSTILL = Duration.ofSeconds(1);

    private static final int LOADED_AT_ONCE = 1_000;

    private final StoreMachine machine;
    private final Replicator replicator;
    private final Submitter submitter;
    private final StoreConfig.Leases config;
    private final Ticker ticker;
    private final Threads threads;
    private final OnDemandTimer expiry = new OnDemandTimer(this::scheduleTick, this::expireDue);
    private volatile @Nullable LeaseTerm leading;
    private volatile boolean closed;
    private Duration lastTick = Duration.ZERO;

    public LeaseKeeper(
            StoreMachine machine,
            Replicator replicator,
            Submitter submitter,
            StoreConfig.Leases config,
            Ticker ticker,
            Threads threads) {
        this.machine = machine;
        this.replicator = replicator;
        this.submitter = submitter;
        this.config = config;
        this.ticker = ticker;
        this.threads = threads;
    }

    @Override
    public void roleChanged(Role role, long term) {
        LeaseTerm current = leading;
        if (role != Role.LEADER) {
            leading = null;
        } else if (current == null || current.term() != term) {
            lead(term);
        }
    }

    /** Returns the number of leases that this node tracks as the leader. */
    public int leases() {
        LeaseTerm current = leading;
        return current == null ? 0 : current.size();
    }

    private void lead(long term) {
        LeaseTerm fresh = new LeaseTerm(term);
        leading = fresh;
        threads.later(Duration.ZERO, () -> takeOver(fresh));
    }

    @Override
    public void applied(Changes changes) {
        LeaseTerm current = leading;
        if (current == null) {
            return;
        }
        changes.leasesEnded().forEach(current::ended);
        long now = ticker.nanos();
        for (Store.Lease lease : changes.leasesGranted()) {
            boolean isShortLived = changes.leasesEnded().contains(lease.id())
                    && lease(lease.id()).isEmpty();
            if (!isShortLived) {
                current.granted(lease, now);
                expiry.start();
            }
        }
    }

    @Override
    public void replaced() {
        LeaseTerm current = leading;
        if (current != null) {
            lead(current.term());
        }
    }

    private void takeOver(LeaseTerm mine) {
        confirm(mine).thenAccept(confirmed -> {
            if (confirmed) {
                load(mine);
            } else {
                takeOverLater(mine);
            }
        });
    }

    private void takeOverLater(LeaseTerm mine) {
        if (leading == mine && !closed) {
            threads.later(config.tick(), () -> takeOver(mine));
        }
    }

    private void load(LeaseTerm mine) {
        try {
            threads.readers().execute(() -> {
                List<Store.Lease> all = stored();
                for (int from = 0; from < all.size(); from += LOADED_AT_ONCE) {
                    mine.load(all.subList(from, Math.min(all.size(), from + LOADED_AT_ONCE)), ticker.nanos());
                }
                mine.loaded();
                expiry.start();
            });
        } catch (RejectedExecutionException _) {
            takeOverLater(mine);
        }
    }

    /** Confirms that this node is still the leader in the term at some point after the call. */
    private CompletableFuture<Boolean> confirm(LeaseTerm mine) {
        return replicator
                .readBarrier()
                .handle((_, problem) ->
                        problem == null && leading == mine && machine.applied().term() == mine.term());
    }

    private void scheduleTick(Runnable tick) {
        long scheduled = ticker.nanos();
        threads.later(config.tick(), () -> {
            lastTick = ticker.since(scheduled);
            tick.run();
        });
    }

    /** Returns whether this node still has leases to expire. */
    private boolean expireDue() {
        long now = ticker.nanos();
        LeaseTerm current = leading;
        if (closed || current == null) {
            return false;
        }
        // No renewal can be confirmed while a large entry is applied, so that time does not count either.
        if (lastTick.compareTo(config.tick().plus(STANDSTILL)) > 0 || machine.isApplyingLargeEntry()) {
            current.delay(lastTick);
        }
        List<Long> due = current.takeDue(now, config.expiriesPerTick());
        if (!due.isEmpty()) {
            expire(current, due);
        }
        return current.size() > 0;
    }

    private void expire(LeaseTerm mine, List<Long> due) {
        Bytes body = StoreCodec.encode(new StoreCommand.ExpireLeases(mine.term(), due));
        submitter.submit(body, ResultCodec.NUMBER).thenAccept(outcome -> proposed(mine, due, outcome));
    }

    /**
     * A proposal with an unknown outcome may still be applied, so the leases must not be renewed: they expire through
     * another proposal, or survive under the next leader.
     */
    private void proposed(LeaseTerm mine, List<Long> due, Reply<?> reply) {
        switch (reply) {
            case Reply.Done<?> _, Reply.Refused<?> _, Reply.NotApplied<?> _ -> mine.proposed(due);
            case Reply.Unknown<?> _ -> {
                if (leading == mine) {
                    threads.later(config.tick(), () -> expire(mine, due));
                } else {
                    mine.proposed(due);
                }
            }
        }
    }

    @Override
    public CompletableFuture<Bytes> respond(Bytes question) {
        LeaseTerm current = leading;
        CompletableFuture<LeaseResponse> response = current == null || !current.isLoaded()
                ? CompletableFuture.completedFuture(new LeaseResponse.NotLeading())
                : switch (LeaseRpc.decode(question)) {
                    case LeaseRpc.Renew(long id) -> renew(current, id);
                    case LeaseRpc.Remaining(long id) -> remaining(current, id);
                };
        return response.thenApply(LeaseRpc::encode);
    }

    private CompletableFuture<LeaseResponse> renew(LeaseTerm mine, long id) {
        return switch (mine.renew(id, ticker.nanos())) {
            case LeaseTerm.Renewal.Expiring(CompletableFuture<Void> outcome) ->
                outcome.thenCompose(_ -> renew(mine, id));
            case LeaseTerm.Renewal.Renewed() ->
                confirmed(mine, id, lease -> new LeaseResponse.Alive(lease.timeToLive()));
            case LeaseTerm.Renewal.Absent() -> confirmed(mine, id, _ -> new LeaseResponse.NotLeading());
        };
    }

    private CompletableFuture<LeaseResponse> remaining(LeaseTerm mine, long id) {
        LeaseResponse ifAlive = mine.remaining(id, ticker.nanos())
                .<LeaseResponse>map(LeaseResponse.Alive::new)
                .orElseGet(LeaseResponse.NotLeading::new);
        return confirmed(mine, id, _ -> ifAlive);
    }

    /** Whether the lease exists is decided by the state after leadership is confirmed. */
    private CompletableFuture<LeaseResponse> confirmed(
            LeaseTerm mine, long id, Function<Store.Lease, LeaseResponse> ifThere) {
        return confirm(mine)
                .thenApply(confirmed -> confirmed
                        ? lease(id).map(ifThere).orElseGet(LeaseResponse.Ended::new)
                        : new LeaseResponse.NotLeading());
    }

    private List<Store.Lease> stored() {
        try (View view = machine.view()) {
            return view.leases();
        }
    }

    private Optional<Store.Lease> lease(long id) {
        try (View view = machine.view()) {
            return view.lease(id);
        }
    }

    @Override
    public void close() {
        closed = true;
        leading = null;
    }
}
