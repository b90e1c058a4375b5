package meridian.store.simulation;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Urgency;
import meridian.raft.Command;
import meridian.raft.Member;
import meridian.raft.Position;
import meridian.raft.Replicator;

/** The base of replicators with a deliberate bug. */
public class ForwardingReplicator implements Replicator {
    protected final Replicator actual;

    protected ForwardingReplicator(Replicator actual) {
        this.actual = actual;
    }

    @Override
    public CompletableFuture<Outcome<Applied>> submit(Command command, Urgency urgency) {
        return actual.submit(command, urgency);
    }

    @Override
    public CompletableFuture<Position> readBarrier() {
        return actual.readBarrier();
    }

    @Override
    public CompletableFuture<Bytes> callLeader(Bytes question) {
        return actual.callLeader(question);
    }

    @Override
    public void respond(Responder answerer) {
        actual.respond(answerer);
    }

    @Override
    public Replicator.Status status() {
        return actual.status();
    }

    @Override
    public CompletableFuture<Integer> commonFeatureLevel() {
        return actual.commonFeatureLevel();
    }

    @Override
    public CompletableFuture<Outcome<List<Member>>> change(MemberChange change) {
        return actual.change(change);
    }

    @Override
    public CompletableFuture<Outcome<NodeId>> transferLeadership(NodeId target) {
        return actual.transferLeadership(target);
    }

    @Override
    public void close() {
        actual.close();
    }
}
