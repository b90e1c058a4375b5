package meridian.store;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import meridian.base.Clock;
import meridian.base.NodeId;
import meridian.base.Timestamp;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.store.log.FeatureLevel;
import meridian.store.log.ResultCodec;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodic leader tasks: sets the group's quota to its own, compacts old history, and gives a new group its {@link
 * FeatureLevel}. Revisions are timestamps, so time-based retention needs no revision-to-time mapping.
 */
final class Housekeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Housekeeper.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    /** A new cluster refuses some commands until it has its feature level, so that is polled more often at first. */
    private static final Duration EARLY_TICK = Duration.ofMillis(50);

    private static final int EARLY_POLLS = 20;

    /**
     * History is compacted in steps of this fraction of the retention, because each compaction costs work on all nodes.
     */
    private static final int STEPS_PER_RETENTION = 10;

    private final StoreMachine machine;
    private final Replicator replicator;
    private final Submitter submitter;
    private volatile StoreConfig config;
    private final Clock clock;
    private final Threads threads;
    private CompletableFuture<?> proposal = CompletableFuture.completedFuture(null);
    private volatile boolean closed;
    private volatile boolean choosesLevel = true;

    Housekeeper(
            StoreMachine machine,
            Replicator replicator,
            Submitter submitter,
            StoreConfig config,
            Clock clock,
            Threads threads) {
        this.machine = machine;
        this.replicator = replicator;
        this.submitter = submitter;
        this.config = config;
        this.clock = clock;
        this.threads = threads;
    }

    void start() {
        threads.later(TICK, this::poll);
        threads.later(EARLY_TICK, () -> pollFeatureLevel(EARLY_POLLS));
    }

    private void pollFeatureLevel(int remaining) {
        if (closed || !choosesLevel || remaining == 0) {
            return;
        }
        try (View view = machine.view()) {
            if (view.state().featureLevel() != FeatureLevel.UNSET) {
                return;
            }
        }
        threads.later(EARLY_TICK, () -> pollFeatureLevel(remaining - 1));
        if (replicator.status().role() == Role.LEADER && proposal.isDone()) {
            raiseFeatureLevel(FeatureLevel.UNSET);
        }
    }

    void leaveFeatureLevel() {
        choosesLevel = false;
    }

    void reload(StoreConfig next) {
        config = next;
    }

    private void poll() {
        if (closed) {
            return;
        }
        threads.later(TICK, this::poll);
        Replicator.Status status = replicator.status();
        if (status.role() == Role.LEADER
                && proposal.isDone()
                && !machine.shard().sealed()) {
            try (View view = machine.view()) {
                keep(view, status.self());
            }
        }
    }

    private void keep(View view, NodeId self) {
        long target = compactionTarget(view.revision(), view.compactedRevision());
        if (view.quota() != config.quotaBytes()) {
            propose(new StoreCommand.SetQuota(self, config.quotaBytes()));

        } else if (target > view.compactedRevision()
                && (view.shard().range().isEmpty() || view.hasChangesUpTo(target))) {
            propose(new StoreCommand.Compact(target));
        } else if (isIdleShard(view)) {
            propose(new StoreCommand.Shard(new ShardCommand.Tick(revisionAt(clock.unixMillis()))));
        } else if (choosesLevel && view.state().featureLevel() == FeatureLevel.UNSET) {
            raiseFeatureLevel(view.state().featureLevel());
        }
    }

    /**
     * The revision of an idle shard must follow the clock. Its last deletions could otherwise never be compacted, and after a merge its
     * watchers would be behind the compacted revision of its neighbour.
     */
    private boolean isIdleShard(View view) {
        Duration retention = config.compactionRetention();
        return view.shard().range().isPresent()
                && !retention.isZero()
                && view.revision() < revisionAt(clock.unixMillis() - retention.toMillis() / 2);
    }

    private void raiseFeatureLevel(int current) {
        proposal = replicator.commonFeatureLevel().thenCompose(common -> {
            if (common <= current) {
                return CompletableFuture.completedFuture(null);
            }
            LOG.info("Raising the feature level to {}, which all members support", common);
            return submit(new StoreCommand.RaiseFeatureLevel(common));
        });
    }

    /** The revision to compact to; at most the compacted revision if there is nothing to do yet. */
    private long compactionTarget(long revision, long compacted) {
        Duration retention = config.compactionRetention();
        if (retention.isZero()) {
            return 0;
        }
        long oldest = revisionAt(clock.unixMillis() - retention.toMillis());
        boolean isWorthIt = oldest - compacted >= revisionAt(retention.toMillis() / STEPS_PER_RETENTION);
        return isWorthIt ? Math.min(revision, oldest) : 0;
    }

    private static long revisionAt(long unixMillis) {
        return Timestamp.of(Math.max(0, unixMillis), 0).bits();
    }

    private void propose(StoreCommand command) {
        proposal = submit(command);
    }

    private CompletableFuture<?> submit(StoreCommand command) {
        return submitter.submit(StoreCodec.encode(command), ResultCodec.NUMBER);
    }

    @Override
    public void close() {
        closed = true;
    }
}
