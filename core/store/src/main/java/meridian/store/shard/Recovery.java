package meridian.store.shard;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.Urgency;
import meridian.store.Reply;
import meridian.store.Store.TransactionResult;
import meridian.store.StoreError;
import meridian.store.apply.ShardState;
import meridian.store.log.ShardCommand;
import meridian.store.log.ShardCommand.Commit;
import meridian.store.log.TransactionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finishes the transactions that their coordinators have left in one group. Acting too early only aborts an attempt. */
public final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);
    private static final Duration CLAIM_TIMEOUT = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofMillis(1500);
    private static final Duration STALLED = Duration.ofSeconds(5);

    private final Router router;
    private final int group;
    private final Supplier<ShardState> state;

    private Map<Object, Tracked> tracked = Map.of();
    private volatile boolean stalled;

    private record Tracked(long since, CompletableFuture<?> work) {}

    public Recovery(Router router, int group, Supplier<ShardState> state) {
        this.router = router;
        this.group = group;
        this.state = state;
    }

    /**
     * Starts to recover the locks, decisions and claims that are overdue. The group's leader calls this about once a second, on one
     * thread at a time.
     */
    public void step() {
        ShardState shard = state.get();
        Map<Object, Tracked> next = new HashMap<>();
        shard.locks().keySet().forEach(id -> track(next, id, TIMEOUT, () -> recover(id)));
        boolean wasStalled = stalled;
        stalled = next.values().stream()
                .anyMatch(lock -> router.ticker.since(lock.since).compareTo(STALLED) > 0);
        if (stalled && !wasStalled) {
            LOG.info(
                    "Group {} keeps keys locked until it learns the decisions of the anchor groups {}",
                    group,
                    shard.locks().keySet().stream()
                            .map(TransactionId::anchor)
                            .distinct()
                            .toList());
        }
        shard.decisions()
                .forEach((id, decision) -> track(
                        next,
                        id,
                        TIMEOUT,
                        () -> Replies.all(finish(router, id, decision, _ -> Urgency.AT_ONCE)
                                .values())));
        shard.claims()
                .forEach((age, claim) -> track(
                        next,
                        List.of(age, claim.renewed()),
                        CLAIM_TIMEOUT,
                        () -> router.client(group).submit(new ShardCommand.DropClaim(age), Urgency.AT_ONCE)));
        tracked = next;
    }

    /** Returns whether keys stay locked, because the anchor of their transaction is unavailable. */
    public boolean isStalled() {
        return stalled;
    }

    private void track(Map<Object, Tracked> next, Object key, Duration timeout, Supplier<CompletableFuture<?>> work) {
        Tracked known =
                tracked.getOrDefault(key, new Tracked(router.ticker.nanos(), CompletableFuture.completedFuture(true)));
        boolean due = known.work.isDone() && router.ticker.since(known.since).compareTo(timeout) >= 0;
        next.put(key, due ? new Tracked(known.since, work.get()) : known);
    }

    private CompletableFuture<?> recover(TransactionId id) {
        CompletableFuture<Reply<Optional<Commit>>> decision = router.client(id.anchor())
                .submit(new ShardCommand.Recover(id), Urgency.AT_ONCE)
                .thenApply(Recovery::emptyIfRetired);
        return Replies.then(decision, done -> {
            LOG.debug(
                    "Group {} resolves the overdue {}: its anchor has {} it",
                    group,
                    id,
                    done.value().isPresent() ? "committed" : "fenced");
            return (done.value().isPresent() ? afterTimeout() : CompletableFuture.completedFuture(true))
                    .thenCompose(_ ->
                            router.client(group).submit(new ShardCommand.Resolve(id, done.value()), Urgency.AT_ONCE));
        });
    }

    /**
     * Gives the coordinator time to resolve a commit. If the anchor took long for its part, the coordinator has learned of the commit
     * only now. It must resolve first, because only the first resolution returns the results for its client.
     */
    private CompletableFuture<Boolean> afterTimeout() {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        router.threads.later(TIMEOUT, () -> due.complete(true));
        return due;
    }

    /** A sealed group still executes these commands, so the refusal means that it is retired, without locks or decisions. */
    private static <T> Reply<Optional<T>> emptyIfRetired(Reply<Optional<T>> reply) {
        return Replies.is(reply, StoreError.Sealed.class)
                ? new Reply.Done<>(Optional.empty(), Reply.Header.NONE)
                : reply;
    }

    /** Commits in all participants, and forgets the decision when all have responded. Returns their replies. */
    static Map<GroupClient, CompletableFuture<Reply<Optional<TransactionResult>>>> finish(
            Router router, TransactionId id, ShardState.Decision decision, Function<GroupClient, Urgency> urgency) {
        Map<GroupClient, CompletableFuture<Reply<Optional<TransactionResult>>>> replies = new LinkedHashMap<>();
        decision.participants().stream()
                .map(router::client)
                .forEach(participant -> replies.put(
                        participant,
                        participant
                                .submit(
                                        new ShardCommand.Resolve(id, Optional.of(decision.commit())),
                                        urgency.apply(participant))
                                .thenApply(Recovery::emptyIfRetired)));
        Replies.then(
                Replies.all(List.copyOf(replies.values())),
                _ -> router.client(id.anchor()).submit(new ShardCommand.Forget(id), Urgency.WITH_OTHERS));
        return replies;
    }
}
