package meridian.store.simulation;

import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import meridian.base.Outcome;
import meridian.base.Urgency;
import meridian.raft.Command;
import meridian.raft.Position;
import meridian.raft.Replicator;
import meridian.raft.Role;

/** A replicator with a deliberate bug that the simulation must find: it tests the test. */
final class FaultyReplicator extends ForwardingReplicator {
    /** Far from all numbers that a store assigns. */
    private static final long OTHER_NUMBERS = 1L << 40;

    private final Mistake mistake;

    FaultyReplicator(Replicator actual, Mistake mistake) {
        super(actual);
        this.mistake = mistake;
    }

    /** Bugs known from other systems. */
    enum Mistake implements UnaryOperator<Replicator> {
        /** A write with an unknown outcome is retried as a new write. */
        RETRY_WITH_A_NEW_NUMBER,
        /** A leader serves reads without confirming its leadership. */
        READ_WITHOUT_CONFIRMING_THE_LEADER;

        @Override
        public Replicator apply(Replicator actual) {
            return new FaultyReplicator(actual, this);
        }
    }

    @Override
    public CompletableFuture<Outcome<Applied>> submit(Command command, Urgency urgency) {
        CompletableFuture<Outcome<Applied>> first = actual.submit(command, urgency);
        if (mistake != Mistake.RETRY_WITH_A_NEW_NUMBER || command.session() == Command.NO_SESSION) {
            return first;
        }
        return first.thenCompose(outcome -> outcome instanceof Outcome.Unknown<Applied>
                ? actual.submit(
                        new Command(
                                command.session(),
                                OTHER_NUMBERS + command.number(),
                                command.settledBelow(),
                                command.body()),
                        urgency)
                : CompletableFuture.completedFuture(outcome));
    }

    @Override
    public CompletableFuture<Position> readBarrier() {
        return mistake == Mistake.READ_WITHOUT_CONFIRMING_THE_LEADER
                        && actual.status().role() == Role.LEADER
                ? CompletableFuture.completedFuture(actual.status().applied())
                : actual.readBarrier();
    }
}
