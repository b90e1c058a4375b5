package meridian.store.shard;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.base.Urgency;
import meridian.store.Freshness;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.ReadOnly;
import meridian.store.Reply;
import meridian.store.RequestCheck;
import meridian.store.Result;
import meridian.store.Store.TransactionResult;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.apply.RangeReader;
import meridian.store.apply.ShardState;
import meridian.store.apply.TransactionCheck;
import meridian.store.log.Part;
import meridian.store.log.ShardCommand;
import meridian.store.log.ShardCommand.Commit;
import meridian.store.log.ShardCommand.Decided;
import meridian.store.log.TransactionId;
import meridian.store.log.Vote;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one attempt of a transaction in a sharded space. Within one Raft group that is a single request. Across groups it is a two-phase
 * commit, which makes the transaction atomic and strictly serializable.
 *
 * <p>The coordinator runs on the node that received the request, and stores nothing. {@link Plan} gives each group its part of the
 * transaction, and makes one group the <i>anchor</i>; the others are <i>participants</i>. Each step below is a {@link ShardCommand} in one
 * group's log, which {@code ShardRunner} executes. So it survives the loss of that group's leader, and a resent command is applied once.
 *
 * <ol>
 *   <li><b>Prepare</b>, in all participants at once. Each locks its keys, shared for reads and exclusive for writes, and stores its part.
 *       Its vote has the results of its comparisons and of every check that could refuse the part.
 *   <li><b>Decide</b>, in the anchor, once all have voted. It combines the votes with its own comparisons to choose the branches, chooses
 *       the revision, executes its part, and records that <i>decision</i>. <b>This entry is the commit point.</b> The anchor takes no locks.
 *       It must still find its keys unlocked, and refuses if a check of the chosen branch fails.
 *       A false comparison is no abort: the transaction commits its other branch.
 *   <li><b>Resolve</b>, in each participant. It executes the stored part at the decided revision, or discards it after an abort, and
 *       unlocks. The client of a write waits only for the participants whose results it needs. That is safe, because readers wait for the
 *       exclusive locks of the others.
 *   <li><b>Forget</b>, in the anchor, once all participants have resolved. It deletes the decision.
 * </ol>
 *
 * <pre>
 * participant:  no lock --Prepare--> locked --Resolve--> no lock
 * anchor:       undecided --Decide--> decided --Forget--> no record
 *               undecided --Recover--> fenced
 * </pre>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>A participant cannot refuse a commit, and drops its locks without one only if the anchor can no longer decide.
 *   <li>No two locks of a group conflict, so a vote is still true when its part is executed.
 *   <li>All parts have one revision, which is greater than that of each participant when it prepared.
 *   <li>A decision is kept until every participant has executed it.
 *   <li>Only an open shard takes locks. An unsharded space must be the anchor, and a split waits for the locks before it seals a shard.
 * </ul>
 *
 * <h2>Conflicts</h2>
 *
 * A request's <i>age</i> is the time of its first attempt. If it meets only younger holders, it keeps its other locks and repeats the
 * command. Otherwise it aborts, and {@link Call} starts a new attempt with the same age. This rule, wait-die, prevents deadlocks. A refused
 * request also leaves a <i>claim</i> on the keys, which keeps younger ones from locking them, so that it does not starve. A claim
 * expires unless it is renewed.
 *
 * <h2>Failures</h2>
 *
 * <ul>
 *   <li><b>A Prepare fails, or Decide is known not to be applied:</b> the coordinator resolves the participants with an abort.
 *   <li><b>The outcome of Decide is unknown:</b> it may still commit, so the locks stay, and the client of a write is told "unknown".
 *   <li><b>The coordinator is gone, or has left locks:</b> {@link Recovery} on the participant's leader sends <b>Recover</b> to the anchor,
 *       and resolves as it answers. An anchor without a decision raises its <i>fence</i> to the attempt's time, and from then on refuses
 *       each Decide whose time is not later. That one number replaces all records of aborts; other attempts that it hits are retried.
 *       Recovery on the anchor's leader resolves and forgets the decisions that are left.
 *   <li><b>A command arrives late:</b> a Prepare after its abort leaves a lock, which Recovery removes. A Recover after Forget answers
 *       "abort", which is harmless because no lock is left.
 *   <li><b>The anchor has no majority:</b> the keys stay locked until it has one.
 *   <li><b>A clock or a timeout is wrong:</b> attempts are aborted needlessly, or have the wrong priority. Safety depends on neither.
 * </ul>
 */
final class Coordinator {
    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

    private final Call call;
    private final Router router;
    private final Plan plan;
    private final Map<GroupClient, Part> parts = new LinkedHashMap<>(4);
    private final Map<RangeQuery, Result.Read> reads = new HashMap<>(0);
    private long readBytes;

    /** Once a command has failed, the attempt will abort, and its other commands stop waiting for locks. */
    private volatile boolean doomed;

    Coordinator(Call call, Plan plan) {
        this.call = call;
        this.router = call.router;
        this.plan = plan;
    }

    CompletableFuture<Reply<TransactionResult>> run(Urgency urgency, Function<Bytes, Optional<String>> outboxRefusal) {
        if (plan.refusal().isPresent()) {
            return Replies.refused(plan.refusal().get());
        }
        for (Map.Entry<GroupClient, Layout.Keyspace> group : plan.groups().entrySet()) {
            Part part = plan.part(group.getKey());
            Optional<Reply<TransactionResult>> refusal =
                    refusal(group.getValue(), part.transaction(), call, outboxRefusal);
            if (refusal.isPresent()) {
                return Replies.of(refusal.get());
            }
            parts.put(group.getKey(), part);
        }
        return Replies.then(
                read(plan.pastReads(), RangeReads::past),
                _ -> parts.size() == 1 ? withinGroup(urgency) : acrossGroups());
    }

    static Optional<Reply<TransactionResult>> refusal(
            Layout.Keyspace space, Transaction part, Call call, Function<Bytes, Optional<String>> outboxRefusal) {
        return call.router.isFull(space) && TransactionCheck.putBytes(part) > 0
                ? Optional.of(new Reply.Refused<>(new StoreError.NoSpace(space.quotaBytes(), space.quotaBytes())))
                : RequestCheck.invalidPut(part, call.caller, outboxRefusal).map(Replies::invalid);
    }

    /** Runs the reads one after the other, so that their total size is bounded. */
    private CompletableFuture<Reply<Boolean>> read(
            List<RangeQuery> queries, BiFunction<RangeReads, RangeQuery, CompletableFuture<Reply<Result.Read>>> read) {
        CompletableFuture<Reply<Boolean>> all = Replies.done(true, Reply.Header.NONE);
        for (RangeQuery query : queries) {
            Target target = plan.target(query.range());
            all = Replies.then(
                    all,
                    _ -> Replies.then(
                            read.apply(new RangeReads(call, target.space()), query.over(target.range())), done -> {
                                reads.put(query, done.value());
                                readBytes += RangeReader.size(done.value());
                                return RangeReads.tooLarge(readBytes)
                                        .map(Replies::<Boolean>refused)
                                        .orElseGet(() -> Replies.done(true, done.header()));
                            }));
        }
        return all;
    }

    private CompletableFuture<Reply<TransactionResult>> withinGroup(Urgency urgency) {
        Map.Entry<GroupClient, Part> only = parts.entrySet().iterator().next();
        var request = plan.readOnly
                ? call.evaluate(
                        only.getKey(),
                        only.getValue(),
                        ReadOnly.isSerializable(plan.transaction) ? Freshness.ANY : Freshness.LINEARIZABLE)
                : call.submit(
                        only.getKey(), new ShardCommand.Execute(call.age, router.seen(), only.getValue()), urgency);
        return request.thenApply(reply -> reply.map(result -> plan.join(Map.of(only.getKey(), result), reads)));
    }

    private CompletableFuture<Reply<TransactionResult>> acrossGroups() {
        GroupClient anchor = plan.anchor();
        Part own = Objects.requireNonNull(parts.remove(anchor));
        plan.groups()
                .forEach((group, space) -> Invariant.check(
                        space.sharded() || !parts.containsKey(group),
                        "the unsharded group %d would hold locks",
                        group.number));
        TransactionId id = new TransactionId(router.randomness.nextLong(), router.now(), anchor.number);
        List<Integer> participants =
                parts.keySet().stream().map(group -> group.number).toList();
        Map<GroupClient, CompletableFuture<Reply<Vote>>> votes = new LinkedHashMap<>();
        parts.forEach((group, part) -> votes.put(
                group,
                submit(group, new ShardCommand.Prepare(id, call.age, part)).thenApply(Replies::idempotent)));
        return Replies.then(Replies.all(votes.values()), prepared -> {
                    Vote others = Vote.combine(prepared.value());
                    long after = Math.max(prepared.header().revision(), router.seen());
                    return RangeReads.tooLarge(others.responseBytes())
                            .map(Replies::<Decided>refused)
                            .orElseGet(() -> submit(
                                    anchor, new ShardCommand.Decide(id, call.age, after, own, others, participants)));
                })
                .thenCompose(decision -> switch (decision) {
                    case Reply.Done<Decided> done -> commit(id, anchor, participants, done);
                    case Reply.Unknown<Decided> _ -> {
                        LOG.debug("Leaving the locks of {} to recovery, since it may still commit: {}", id, decision);
                        yield Replies.of(plan.readOnly ? Replies.idempotent(decision.failure()) : decision.failure());
                    }
                    default -> {
                        LOG.debug("Aborting {}: {}", id, decision);
                        abort(id, votes);
                        yield Replies.of(decision.failure());
                    }
                });
    }

    /** Submits a command, and repeats it while only younger transactions hold its keys. */
    private <T> CompletableFuture<Reply<T>> submit(GroupClient group, ShardCommand<T> command) {
        return call.repeat(
                        () -> call.submit(group, command, Urgency.AT_ONCE),
                        reply -> !doomed
                                && reply instanceof Reply.Refused<T>(StoreError.Locked(long holder))
                                && call.age < holder,
                        1)
                .whenComplete((reply, _) -> {
                    if (!(reply instanceof Reply.Done<T>)) {
                        doomed = true;
                    }
                });
    }

    private void abort(TransactionId id, Map<GroupClient, CompletableFuture<Reply<Vote>>> votes) {
        router.count(false);
        votes.forEach((group, vote) -> {
            if (!(vote.join() instanceof Reply.Refused<Vote>)) {
                group.submit(new ShardCommand.Resolve(id, Optional.empty()), Urgency.AT_ONCE);
            }
        });
    }

    private CompletableFuture<Reply<TransactionResult>> commit(
            TransactionId id, GroupClient anchor, List<Integer> participants, Reply.Done<Decided> decided) {
        router.count(true);
        Commit commit = decided.value().commit();
        List<Operation> executed = plan.executed(decided.value().result());
        Set<GroupClient> awaited = plan.readOnly ? parts.keySet() : plan.withResults(executed);
        // A request that meets one of the locks takes the delayed command along in its own entry.
        var resolved = Recovery.finish(
                router,
                id,
                new ShardState.Decision(commit, participants),
                group -> awaited.contains(group) ? Urgency.AT_ONCE : Urgency.WITH_OTHERS);
        resolved.keySet().retainAll(awaited);
        Map<GroupClient, TransactionResult> results =
                new HashMap<>(Map.of(anchor, decided.value().result()));
        return Replies.all(resolved.values()).thenCompose(_ -> {
            resolved.forEach((group, reply) -> {
                if (reply.join() instanceof Reply.Done<Optional<TransactionResult>> done) {
                    done.value().ifPresent(result -> results.put(group, result));
                }
            });
            if (!plan.readOnly && !results.keySet().containsAll(awaited)) {
                return Replies.of(Reply.unknown("the transaction was committed, but the results of a shard were lost"));
            }
            List<RangeQuery> later = executed.stream()
                    .filter(plan::isReadLater)
                    .map(step -> ((Operation.Read) step).query())
                    .toList();
            return Replies.then(
                    read(later, (ranges, query) -> ranges.current(query, commit.revision())),
                    _ -> Replies.done(plan.join(results, reads), decided.header()));
        });
    }
}
