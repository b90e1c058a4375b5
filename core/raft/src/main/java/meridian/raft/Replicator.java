package meridian.raft;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import meridian.base.Bytes;
import meridian.base.Durations;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Randomness;
import meridian.base.Urgency;

/**
 * A replicated command log, as seen from any one node of its group. A node that is not the leader forwards commands and
 * queries to the leader.
 *
 * <p>Futures complete on the replicator's own threads: dependent stages must not block.
 */
public interface Replicator extends AutoCloseable {
    /**
     * Tries once to have a command applied. Applied means: on a majority's disks and in the leader's state. Commands
     * that wait at the same moment travel in one log entry.
     */
    CompletableFuture<Outcome<Applied>> submit(Command command, Urgency urgency);

    default CompletableFuture<Outcome<Applied>> submit(Command command) {
        return submit(command, Urgency.AT_ONCE);
    }

    /**
     * Completes when this node's state machine has applied everything that was applied anywhere before the call, so
     * that a read of it afterwards is linearizable. All callers that wait at the same moment share one round. Fails
     * with {@link Unavailable} when no leader can be reached in time.
     */
    CompletableFuture<Position> readBarrier();

    /**
     * Completes when this node has applied the commands whose results it has returned: a follower gets those from the leader. It
     * sends no message, and never fails. A node that is cut off gives up once, after the timeout of a read barrier.
     */
    default CompletableFuture<Void> awaitOwnCommands() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Sends a query to the leader's {@linkplain #respond handler}, on whichever node that is. Fails with {@link
     * Unavailable}.
     */
    CompletableFuture<Bytes> callLeader(Bytes question);

    /** Sets the handler for {@link #callLeader} queries while this node is the leader. It must not block. */
    void respond(Responder answerer);

    Status status();

    /** Returns the queue length and the latencies of the log. An implementation without a disk reports that it is idle. */
    default Load load() {
        return Load.idle();
    }

    /** Returns the newest feature level that all members support. Fails while one of them does not respond. */
    CompletableFuture<Integer> commonFeatureLevel();

    /** Changes one member. One change at a time; completes when the change is committed. */
    CompletableFuture<Outcome<List<Member>>> change(MemberChange change);

    CompletableFuture<Outcome<NodeId>> transferLeadership(NodeId target);

    /**
     * Replaces this member's state with another member's, and keeps its log and its vote. Blocks while the snapshot is fetched. It takes effect
     * when this member has applied the log up to the snapshot. It has none on the leader.
     */
    default void rebuildFrom(NodeId source) throws InterruptedException, ExecutionException {
        throw new UnsupportedOperationException("this log has no snapshots");
    }

    /**
     * Makes this member the only one, without the consent of a majority. The entries that it lacks are lost. It blocks until the change
     * is on the disk, and does nothing if this member is alone already. An election follows.
     */
    default void continueAlone(Randomness randomness) throws InterruptedException, ExecutionException {
        throw new UnsupportedOperationException("this log cannot continue without a majority");
    }

    @Override
    void close();

    /** A command's result and the position of its entry. */
    record Applied(Position position, Bytes result) {}

    @FunctionalInterface
    interface Responder {
        CompletableFuture<Bytes> respond(Bytes question);
    }

    sealed interface MemberChange {
        /**
         * A node without data joins, replacing its earlier incarnation or an {@linkplain StateMachine#unstarted
         * unstarted} member.
         */
        record Join(Member member) implements MemberChange {}

        record Remove(NodeId node) implements MemberChange {}

        /** Promotes a learner to a voter. */
        record Promote(NodeId node) implements MemberChange {}

        /** Makes a voter other than the leader a learner.  */
        record Demote(NodeId node) implements MemberChange {}

        /** Gives a member the addresses of this one, which is the same incarnation. */
        record Update(Member member) implements MemberChange {}
    }

    /** This node's view of the group. {@code leader} is empty while no leader is known. */
    record Status(
            NodeId self,
            Role role,
            Optional<NodeId> leader,
            long term,
            Position applied,
            long committed,
            List<Member> members,
            Duration sinceLeaderContact) {}

    /**
     * This node's queue length and latencies.
     *
     * @param waiting commands not yet sent
     * @param fsyncs of the log
     * @param batches from sending a batch until its last command has its outcome
     * @param applies of an entry to the state machine
     * @param persists of the state machine
     */
    record Load(int waiting, Durations fsyncs, Durations batches, Durations applies, Durations persists) {
        public static Load idle() {
            return new Load(0, new Durations(), new Durations(), new Durations(), new Durations());
        }
    }

    /** This node can no longer take part in an otherwise healthy group. */
    final class Removed extends IllegalStateException {
        public Removed(String message) {
            super(message);
        }
    }

    /** The log has stopped by itself. It does so, for example, after this node was removed while it was down. */
    final class Stopped extends IllegalStateException {
        public Stopped(String message) {
            super(message);
        }
    }

    /** The leader lacks committed entries that this member has. The member takes no more part in the group. */
    final class WritesLost extends IllegalStateException {
        public WritesLost(String message) {
            super(message);
        }
    }

    /** No leader could be reached in time. The request changed nothing. */
    final class Unavailable extends RuntimeException {
        public Unavailable(String message) {
            super(message);
        }
    }
}
