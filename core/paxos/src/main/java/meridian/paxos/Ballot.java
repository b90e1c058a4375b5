package meridian.paxos;

/**
 * A ballot, which orders the rounds of one key. The epoch comes first: a value that a minority accepted before the
 * acceptors changed must lose against all later ones, regardless of clocks.
 *
 * @param time a timestamp's bits; a wrong one only costs a round
 * @param proposer chosen randomly at each start
 */
public record Ballot(long epoch, long time, long proposer) implements Comparable<Ballot> {
    public static final Ballot NONE = startOf(0);

    static Ballot startOf(long epoch) {
        return new Ballot(epoch, 0, 0);
    }

    /** Barely higher, so that a competing proposer outbids it at the first attempt. */
    Ballot next() {
        return new Ballot(epoch, time + 1, proposer);
    }

    boolean isAbove(Ballot other) {
        return compareTo(other) > 0;
    }

    Ballot max(Ballot other) {
        return isAbove(other) ? this : other;
    }

    @Override
    public int compareTo(Ballot other) {
        if (epoch != other.epoch) {
            return Long.compare(epoch, other.epoch);
        }
        return time != other.time ? Long.compare(time, other.time) : Long.compare(proposer, other.proposer);
    }
}
