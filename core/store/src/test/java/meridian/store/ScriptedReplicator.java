package meridian.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Urgency;
import meridian.raft.Command;
import meridian.raft.Member;
import meridian.raft.Position;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.store.log.CommandResult;
import meridian.store.log.FeatureLevel;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;

/** A passive replicator: the test inspects submissions and decides their outcomes. */
final class ScriptedReplicator implements Replicator {
    private static final Position POSITION = new Position(1, 1);

    private final List<Attempt> attempts = new ArrayList<>();
    private CompletableFuture<Position> barrier = CompletableFuture.completedFuture(POSITION);
    private int barriers;

    record Attempt(Command command, CompletableFuture<Outcome<Applied>> outcome) {
        StoreCommand body() {
            return StoreCodec.decode(command.body());
        }

        void respond(CommandResult<Long> response) {
            outcome.complete(Outcome.applied(new Applied(POSITION, ResultCodec.NUMBER.encode(response))));
        }

        void done(long number) {
            respond(new CommandResult.Given<>(new Reply.Done<>(number, new Reply.Header(1, 1))));
        }

        void unknown() {
            outcome.complete(Outcome.unknown("the reply was lost"));
        }

        void refuse(Outcome.Refusal refusal) {
            outcome.complete(Outcome.notApplied(refusal, "refused"));
        }
    }

    /** All attempts so far. */
    List<Attempt> attempts() {
        return List.copyOf(attempts);
    }

    Attempt last() {
        return attempts.getLast();
    }

    @Override
    public CompletableFuture<Outcome<Applied>> submit(Command command, Urgency urgency) {
        Attempt attempt = new Attempt(command, new CompletableFuture<>());
        attempts.add(attempt);
        return attempt.outcome();
    }

    @Override
    public CompletableFuture<Position> readBarrier() {
        barriers++;
        return barrier;
    }

    /** Subsequent reads wait for this barrier. */
    void barrier(CompletableFuture<Position> next) {
        barrier = next;
    }

    /** The number of requested read barriers. */
    int barriers() {
        return barriers;
    }

    @Override
    public CompletableFuture<Bytes> callLeader(Bytes question) {
        return CompletableFuture.failedFuture(new Unavailable("this test makes no calls"));
    }

    @Override
    public void respond(Responder answerer) {}

    @Override
    public Status status() {
        NodeId self = new NodeId("n1");
        return new Status(self, Role.LEADER, Optional.of(self), 1, POSITION, 1, List.of(), Duration.ZERO);
    }

    @Override
    public CompletableFuture<Integer> commonFeatureLevel() {
        return CompletableFuture.completedFuture(FeatureLevel.UNSET);
    }

    @Override
    public CompletableFuture<Outcome<List<Member>>> change(MemberChange change) {
        return CompletableFuture.completedFuture(Outcome.applied(List.of()));
    }

    @Override
    public CompletableFuture<Outcome<NodeId>> transferLeadership(NodeId target) {
        return CompletableFuture.completedFuture(Outcome.applied(target));
    }

    @Override
    public void close() {}
}
