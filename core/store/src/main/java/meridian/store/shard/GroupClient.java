package meridian.store.shard;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Urgency;
import meridian.raft.Command;
import meridian.raft.Replicator;
import meridian.store.Freshness;
import meridian.store.Reply;
import meridian.store.StoreError;
import meridian.store.Submitter;
import meridian.store.log.ResultCodec;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;

/**
 * This node's client of one group. It has a deduplication session of its own, so a write is applied once whichever replicas its
 * attempts go through, also while the local one is added or removed.
 */
final class GroupClient {
    /** How long a replica that has failed a request is tried after the others. */
    private static final Duration AVOIDED = Duration.ofSeconds(3);

    final int number;

    private final Router router;
    private final Submitter submitter;
    private final Map<NodeId, Long> failedAt = new ConcurrentHashMap<>();
    private final AtomicReference<PendingTick> tick =
            new AtomicReference<>(new PendingTick(0, Replies.done(0L, Reply.Header.NONE)));
    private final AtomicBoolean checkingSeal = new AtomicBoolean();
    private volatile boolean sealed;

    private record PendingTick(long revision, CompletableFuture<Reply<Long>> reply) {}

    GroupClient(Router router, int number) {
        this.router = router;
        this.number = number;
        this.submitter = new Submitter(this::send, router.requests, router.ticker, router.threads, router.randomness);
    }

    boolean isSealed() {
        return sealed;
    }

    /** Returns whether the group is known to be sealed. If not, it asks the group, so that a later call knows. */
    boolean checkSealed() {
        if (!sealed && checkingSeal.compareAndSet(false, true)) {
            query(Caller.NODE, Freshness.ANY, new Query.Describe(1)).whenComplete((_, _) -> checkingSeal.set(false));
        }
        return sealed;
    }

    /** Submits a command with the permissions of the node itself. */
    <T> CompletableFuture<Reply<T>> submit(ShardCommand<T> command, Urgency urgency) {
        return submit(StoreCodec.encode(new StoreCommand.Shard(command)), command.result(), urgency);
    }

    /** A retired group refuses everything as sealed. */
    <T> CompletableFuture<Reply<T>> submit(Bytes body, ResultCodec.Of<T> codec, Urgency urgency) {
        return router.layout().isRetired(number)
                ? Replies.refused(new StoreError.Sealed())
                : submitter.submit(body, codec, urgency).thenApply(this::observe);
    }

    /** Raises the group's revision. Callers share a request where they can. */
    CompletableFuture<Reply<Long>> tick(long revision) {
        PendingTick last = tick.get();
        if (last.revision >= revision && (!last.reply.isDone() || last.reply.join() instanceof Reply.Done<Long>)) {
            return last.reply;
        }
        PendingTick next = new PendingTick(
                revision,
                submit(new ShardCommand.Tick(revision), Urgency.AT_ONCE).thenApply(Replies::idempotent));
        tick.set(next);
        return next.reply;
    }

    private CompletableFuture<Outcome<Replicator.Applied>> send(Command command, Urgency urgency) {
        NodeId node = choose(true);
        CompletableFuture<Outcome<Replicator.Applied>> attempt = node.equals(router.self)
                ? router.replica(number)
                        .map(replica -> replica.submit(command, urgency))
                        .orElseGet(() -> CompletableFuture.completedFuture(
                                Outcome.notApplied(Outcome.Refusal.NO_LEADER, noReplica())))
                : router.forwarding().submit(node, number, command, urgency);
        return attempt.whenComplete((outcome, _) -> record(node, outcome instanceof Outcome.Applied<?>));
    }

    /** Sends a query to one replica, without retrying. */
    <T> CompletableFuture<Reply<T>> query(Caller caller, Freshness freshness, Query<T> query) {
        if (router.layout().isRetired(number)) {
            return Replies.refused(new StoreError.Sealed());
        }
        return query(choose(freshness.equals(Freshness.LINEARIZABLE)), caller, freshness, query);
    }

    <T> CompletableFuture<Reply<T>> query(NodeId node, Caller caller, Freshness freshness, Query<T> query) {
        CompletableFuture<Reply<T>> attempt = node.equals(router.self)
                ? router.replica(number)
                        .map(replica -> replica.query(caller, freshness, query))
                        .orElseGet(() -> Replies.of(Replies.unavailable(noReplica())))
                : router.forwarding().query(node, number, caller, freshness, query);
        return attempt.thenApply(reply -> {
            record(node, !(reply instanceof Reply.NotApplied<T>));
            return observe(reply);
        });
    }

    private String noReplica() {
        return "no replica of group " + number + " is known";
    }

    private void record(NodeId node, boolean responded) {
        if (responded) {
            failedAt.remove(node);
        } else {
            failedAt.put(node, router.ticker.nanos());
        }
    }

    private <T> Reply<T> observe(Reply<T> reply) {
        switch (reply) {
            case Reply.Done<T> done -> router.observe(done.header().revision());
            case Reply.Refused<T>(StoreError.Fenced(long fence)) -> router.observe(fence + 1);
            case Reply.Refused<T>(StoreError.Sealed()) -> sealed = true;
            default -> {}
        }
        return reply;
    }

    /** Chooses the local replica, else the leader or the nearest one. Any replica passes a request on to its leader. */
    private NodeId choose(boolean needsLeader) {
        if (!failedAt.isEmpty()) {
            failedAt.values().removeIf(time -> router.ticker.since(time).compareTo(AVOIDED) > 0);
        }
        boolean local = router.replica(number).isPresent();
        Optional<NodeId> preferred = local
                ? Optional.of(router.self)
                : router.leader(number).map(GroupReport::node).filter(_ -> needsLeader);
        return preferred
                .filter(node -> !failedAt.containsKey(node))
                .orElseGet(() -> Optional.ofNullable(router.layout().groups().get(number)).stream()
                        .flatMap(group -> group.nodes().stream())
                        .filter(node -> local || !node.equals(router.self))
                        .min(Comparator.<NodeId, Boolean>comparing(
                                        node -> router.roundTrip(node).isEmpty())
                                .thenComparingLong(node -> failedAt.getOrDefault(node, Long.MIN_VALUE))
                                .thenComparing(node -> router.roundTrip(node).orElse(Duration.ZERO)))
                        .orElse(router.self));
    }

    void close() {
        submitter.close();
    }
}
