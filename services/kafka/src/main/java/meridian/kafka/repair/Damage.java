package meridian.kafka.repair;

import java.time.Duration;
import java.util.Optional;

/**
 * What a broker knows about the damage of one of its replicas. It is stored in the replica's folder.
 *
 * @param segment the base offset of the damaged segment while that is still in use, otherwise {@link #NO_SEGMENT}
 * @param committed the replica once had all messages before this offset, and they were committed
 * @param leaderEpoch the partition's leader epoch when the damage was found
 * @param sinceMillis when it has entered this state
 */
public record Damage(State state, long segment, long committed, int leaderEpoch, long sinceMillis) {
    static final long NO_SEGMENT = -1;

    /** A repair is reported this long, since its cause may be a failing machine. */
    private static final Duration REPORTED = Duration.ofHours(1);

    public enum State {
        /** The running broker has found it. The files can only be set aside at its next start. */
        FOUND,
        /** The damaged files are set aside, and the replica is not in sync again yet. */
        FETCHING,
        /** The broker's whole folder is new, as after the replacement of a disk. That deserves no warning. */
        REPLACING,
        REPAIRED,
        /** The partition has continued without committed messages. */
        LOST,
        /** The operator has given up the damaged messages. */
        ACCEPTED
    }

    /**
     * The present state of the replica.
     *
     * @param hasSegment whether the damaged segment still exists
     * @param end the offset after its last message
     * @param epochOfCommitted the leader epoch of the last message before {@link Damage#committed}, or -1
     */
    record Replica(boolean isInSync, boolean isOnlyReplica, boolean hasSegment, long end, int epochOfCommitted) {}

    /** Returns whether the replica may lack committed messages. */
    boolean isIncomplete() {
        return state == State.FETCHING || state == State.REPLACING;
    }

    /** Returns whether the files that were set aside may be the only copy of some messages. */
    boolean needsFiles() {
        return isIncomplete() || state == State.LOST;
    }

    Damage in(State next, long nowMillis) {
        return new Damage(next, segment, committed, leaderEpoch, nowMillis);
    }

    /** Returns nothing if the damage can be forgotten. */
    Optional<Damage> next(Replica replica, long nowMillis) {
        return switch (state) {
            case FOUND, ACCEPTED -> replica.hasSegment ? Optional.of(this) : Optional.empty();
            case REPAIRED -> nowMillis - sinceMillis < REPORTED.toMillis() ? Optional.of(this) : Optional.empty();
            case LOST -> Optional.of(this);
            case FETCHING, REPLACING -> afterFetching(replica, nowMillis);
        };
    }

    private Optional<Damage> afterFetching(Replica replica, long nowMillis) {
        if (!replica.isInSync) {
            return Optional.of(this);
        }
        // A later leader has written other messages to these offsets only if it lacked the committed ones.
        if (replica.isOnlyReplica || replica.end < committed || replica.epochOfCommitted > leaderEpoch) {
            return Optional.of(in(State.LOST, nowMillis));
        }
        return state == State.REPLACING ? Optional.empty() : Optional.of(in(State.REPAIRED, nowMillis));
    }
}
