package meridian.store.shard;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.access.Caller;
import meridian.base.KeyRange;
import meridian.base.OnDemandTimer;
import meridian.base.Ticker;
import meridian.raft.Failures;
import meridian.store.Freshness;
import meridian.store.Reader;
import meridian.store.Reply;
import meridian.store.Threads;
import meridian.store.Watcher;
import meridian.store.apply.ShardState;
import meridian.store.state.AppliedListener;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;
import meridian.store.watch.IntervalIndex;
import org.jspecify.annotations.Nullable;

/** Long polls for the changes of one replica. An entry costs nothing for the polls of other keys. */
final class ChangePolls implements AppliedListener {
    static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final Duration SWEEP = Duration.ofSeconds(1);

    private final StoreMachine machine;
    private final Reader reader;
    private final Threads threads;
    private final Ticker ticker;
    private final OnDemandTimer sweeper;

    /** All that wait, the oldest first. */
    private final Set<Poll> waiting = new LinkedHashSet<>();

    /** Those that any entry may concern, since they wait for a revision or a lock. */
    private final Set<Poll> eager = new LinkedHashSet<>();

    /** The others. None of their keys has changed up to {@link #seen}. */
    private final IntervalIndex<Set<Poll>> byKeys = new IntervalIndex<>();

    private @Nullable Seen seen;

    private record Seen(long index, long revision, ShardState shard) {}

    private static final class Poll extends CompletableFuture<Reply<Watcher.Batch>> {
        private final Caller caller;
        private final Query.Changes query;
        private long from;
        private long parkedAt;
        private boolean woken;

        Poll(Caller caller, Query.Changes query) {
            this.caller = caller;
            this.query = query;
            this.from = query.from();
        }
    }

    ChangePolls(StoreMachine machine, Reader reader, Threads threads, Ticker ticker) {
        this.machine = machine;
        this.reader = reader;
        this.threads = threads;
        this.ticker = ticker;
        this.sweeper = new OnDemandTimer(task -> threads.later(SWEEP, task), this::expire);
    }

    CompletableFuture<Reply<Watcher.Batch>> poll(Caller caller, Freshness freshness, Query.Changes query) {
        Poll poll = new Poll(caller, query);
        schedule(poll, freshness);
        return poll;
    }

    private void schedule(Poll poll, Freshness freshness) {
        reader.read(freshness, true, view -> new Reply.Done<>(true, Reader.header(view)))
                .thenAcceptAsync(
                        current -> {
                            if (current instanceof Reply.Done<Boolean>) {
                                scan(poll);
                            } else {
                                poll.complete(current.failure());
                            }
                        },
                        threads.hub())
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        poll.complete(Replies.unavailable(Failures.message(failure)));
                    }
                });
    }

    private void scan(Poll poll) {
        Query.Changes query = poll.query;
        try (View view = machine.view()) {
            Reply<Watcher.Batch> reply = Reply.unless(
                    ReplicaServer.sealed(view)
                            .or(() -> view.authorizer(poll.caller).read(query.range())),
                    () -> view.changes(poll.from, query.range(), query.withPrevious(), query.maxBytes()));
            boolean waits = !poll.woken
                    && reply instanceof Reply.Done<Watcher.Batch>(Watcher.Batch batch, var _)
                    && batch.events().isEmpty()
                    && batch.revision() < query.until()
                    && batch.revision() == view.closed(query.range());
            if (!waits || !park(poll, view)) {
                poll.complete(reply);
            }
        }
    }

    /** Returns false if an entry has been applied since the view. */
    private synchronized boolean park(Poll poll, View view) {
        if (seen == null) {
            machine.listen(this);
            seen = newest();
        }
        if (seen.index > view.state().applied().index()) {
            return false;
        }
        KeyRange range = poll.query.range();
        poll.from = Math.max(poll.from, view.closed(range) + 1);
        poll.parkedAt = ticker.nanos();
        waiting.add(poll);
        if (poll.query.until() != Long.MAX_VALUE || view.closed(range) < view.revision()) {
            eager.add(poll);
        } else {
            byKeys.computeIfAbsent(range, LinkedHashSet::new).add(poll);
        }
        sweeper.start();
        return true;
    }

    private Seen newest() {
        try (View view = machine.view()) {
            return new Seen(view.state().applied().index(), view.revision(), view.shard());
        }
    }

    @Override
    public void applied(Changes changes) {
        advance(() -> {
            Set<Poll> concerned = new LinkedHashSet<>(
                    machine.shard().sealed() || changes.events().isEmpty() ? waiting : eager);
            changes.events()
                    .orElse(List.of())
                    .forEach(event -> byKeys.forEachContaining(event.keyValue().key(), concerned::addAll));
            return concerned;
        });
    }

    @Override
    public void replaced() {
        advance(() -> waiting);
    }

    private void advance(Supplier<Collection<Poll>> concerned) {
        List<Poll> woken;
        synchronized (this) {
            woken = unpark(concerned);
            seen = newest();
        }
        woken.forEach(poll -> schedule(poll, Freshness.ANY));
    }

    /** The read barrier fails on a replica that is cut off, and the watcher then moves to another. */
    private boolean expire() {
        unpark(() -> waiting.stream()
                        .takeWhile(poll -> ticker.since(poll.parkedAt).compareTo(TIMEOUT) >= 0)
                        .toList())
                .forEach(poll -> schedule(poll, Freshness.LINEARIZABLE));
        synchronized (this) {
            return !waiting.isEmpty();
        }
    }

    private synchronized List<Poll> unpark(Supplier<Collection<Poll>> selection) {
        List<Poll> polls = List.copyOf(selection.get());
        for (Poll poll : polls) {
            poll.woken = true;
            waiting.remove(poll);
            if (!eager.remove(poll) && seen != null) {
                KeyRange range = poll.query.range();
                poll.from = Math.max(poll.from, seen.shard.closed(range, seen.revision) + 1);
                Set<Poll> same = byKeys.computeIfAbsent(range, LinkedHashSet::new);
                same.remove(poll);
                if (same.isEmpty()) {
                    byKeys.remove(range);
                }
            }
        }
        return polls;
    }
}
