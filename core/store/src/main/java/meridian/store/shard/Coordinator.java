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
import meridian.store.state.Part;
import meridian.store.state.RangeReader;
import meridian.store.state.ShardCommand;
import meridian.store.state.ShardCommand.Commit;
import meridian.store.state.ShardCommand.Decided;
import meridian.store.state.ShardState;
import meridian.store.state.TransactionCheck;
import meridian.store.state.TransactionId;
import meridian.store.state.Vote;

/**
 * One attempt of a transaction in a sharded space. Across groups it is a two-phase commit: prepare in all but the anchor, decide in the
 * anchor, resolve in the others, forget. If this node fails, {@link Recovery} finishes it.
 */
final class Coordinator {
    private final Call call;
    private final Router router;
    private final Plan plan;
    private final Map<GroupClient, Part> parts = new LinkedHashMap<>(4);
    private final Map<RangeQuery, Result.Read> reads = new HashMap<>(0);
    private long readBytes;
    private volatile boolean doomed;

    Coordinator(Call call, Plan plan) {
        this.call = call;
        this.router = call.router;
        this.plan = plan;
    }

    CompletableFuture<Reply<TransactionResult>> run(Urgency urgency, Optional<String> outboxRefusal) {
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
            Layout.Keyspace space, Transaction part, Call call, Optional<String> outboxRefusal) {
        return call.router.isFull(space) && TransactionCheck.putBytes(part) > 0
                ? Optional.of(new Reply.Refused<>(new StoreError.NoSpace(space.quotaBytes(), space.quotaBytes())))
                : RequestCheck.invalidPut(part, call.caller, outboxRefusal).map(Replies::invalid);
    }

    /** In turn, so that their total size is bounded. */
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
                    // It may still commit, so the locks are left to recovery.
                    case Reply.Unknown<Decided> _ ->
                        Replies.of(plan.readOnly ? Replies.idempotent(decision.failure()) : decision.failure());
                    default -> {
                        abort(id, votes);
                        yield Replies.of(decision.failure());
                    }
                });
    }

    /** Wait-die: it waits only for younger transactions, so there is no deadlock. */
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
