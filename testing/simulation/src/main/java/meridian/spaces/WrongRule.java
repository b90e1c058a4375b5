package meridian.spaces;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.base.Outcome;
import meridian.base.Urgency;
import meridian.raft.Command;
import meridian.raft.Position;
import meridian.raft.Replicator;
import meridian.store.Reply;
import meridian.store.StoreError;
import meridian.store.log.CommandResult;
import meridian.store.log.Part;
import meridian.store.log.ShardCommand;
import meridian.store.log.ShardCommand.Commit;
import meridian.store.log.ShardCommand.Decide;
import meridian.store.log.ShardCommand.Prepare;
import meridian.store.log.ShardCommand.Resolve;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.simulation.ForwardingReplicator;

/** Plausible mistakes in the protocol of shards. They are injected between the real code and its logs, and the checks must find each. */
enum WrongRule implements UnaryOperator<Replicator> {
    /** The anchor chooses the commit's revision without those of the participants. */
    COMMIT_IGNORES_PREPARES,
    /** A read across shards takes no locks. */
    NO_SHARED_LOCKS,
    /** A participant writes at a revision of its own. */
    RESOLVE_AT_OWN_REVISION,
    /** A participant may refuse a commit. */
    RESOLVE_MAY_REFUSE,
    /** Recovery aborts without asking the anchor, and so without a fence. */
    ABORT_WITHOUT_ASKING,
    /** Some decisions lose their response, and then count as refused. */
    ABORT_UNKNOWN_DECIDE,
    /** The response to a decision is not kept, so a repeated one is executed again. */
    DECIDE_NOT_DEDUPLICATED,
    /** The decision is forgotten before the participants have it. */
    FORGET_EARLY,
    /** No decision is forgotten. */
    NEVER_FORGET,
    /** A shard that is behind a snapshot or a watch stays behind. */
    NO_TICKS,
    READ_WITHOUT_BARRIER;

    @Override
    public Replicator apply(Replicator log) {
        return new ForwardingReplicator(log) {
            @Override
            public CompletableFuture<Outcome<Applied>> submit(Command command, Urgency urgency) {
                StoreCommand decoded = StoreCodec.decode(command.body());
                return (decoded instanceof StoreCommand.OnBehalf behalf ? behalf.command() : decoded)
                                instanceof StoreCommand.Shard(ShardCommand<?> inner)
                        ? submitWrongly(actual, command, inner)
                        : actual.submit(command, urgency);
            }

            @Override
            public CompletableFuture<Position> readBarrier() {
                return WrongRule.this == READ_WITHOUT_BARRIER
                        ? CompletableFuture.completedFuture(status().applied())
                        : actual.readBarrier();
            }
        };
    }

    private CompletableFuture<Outcome<Replicator.Applied>> submitWrongly(
            Replicator log, Command command, ShardCommand<?> right) {
        if (this == ABORT_WITHOUT_ASKING && right instanceof ShardCommand.Recover recover) {
            return CompletableFuture.completedFuture(
                    response(recover, new Reply.Done<>(Optional.empty(), Reply.Header.NONE)));
        }
        long session =
                this == DECIDE_NOT_DEDUPLICATED && right instanceof Decide ? Command.NO_SESSION : command.session();
        return log.submit(new Command(session, command.number(), command.settledBelow(), encode(rewrite(right))))
                .thenApply(outcome -> {
                    if (this == FORGET_EARLY && right instanceof Decide decide) {
                        log.submit(Command.sessionless(encode(new ShardCommand.Forget(decide.id()))));
                    }
                    return this == ABORT_UNKNOWN_DECIDE
                                    && right instanceof Decide decide
                                    && decide.id().nonce() % 20 == 0
                            ? response(decide, new Reply.Refused<>(new StoreError.Locked(0)))
                            : outcome;
                });
    }

    private ShardCommand<?> rewrite(ShardCommand<?> right) {
        return switch (right) {
            case Decide decide
            when this == COMMIT_IGNORES_PREPARES ->
                new Decide(decide.id(), decide.age(), 0, decide.part(), decide.others(), decide.participants());
            case Prepare prepare
            when this == NO_SHARED_LOCKS ->
                new Prepare(prepare.id(), prepare.age(), new Part(prepare.part().transaction(), List.of()));
            case Resolve resolve
            when this == RESOLVE_AT_OWN_REVISION ->
                new Resolve(
                        resolve.id(),
                        resolve.commit().map(commit -> new Commit(commit.revision() + 1, commit.succeeded())));
            case Resolve resolve
            when this == RESOLVE_MAY_REFUSE && resolve.id().nonce() % 20 == 0 ->
                new Resolve(resolve.id(), Optional.empty());
            case ShardCommand.Forget _ when this == NEVER_FORGET -> new ShardCommand.Tick(0);
            case ShardCommand.Tick _ when this == NO_TICKS -> new ShardCommand.Tick(0);
            default -> right;
        };
    }

    private static Bytes encode(ShardCommand<?> command) {
        return StoreCodec.encode(new StoreCommand.Shard(command));
    }

    private static <T> Outcome<Replicator.Applied> response(ShardCommand<T> command, Reply<T> reply) {
        return Outcome.applied(
                new Replicator.Applied(Position.START, command.result().encode(new CommandResult.Given<>(reply))));
    }
}
