package meridian.paxos;

import java.util.Optional;
import java.util.SortedMap;
import meridian.base.Bytes;
import meridian.base.KeyRange;

/** An acceptor's disk. Reads see all writes; a crash keeps all or nothing of those since the last {@link #sync}. */
public interface AcceptorStorage {
    Header header();

    void header(Header next);

    Optional<Register> get(Bytes key);

    void put(Bytes key, Register register);

    void remove(Bytes key);

    /** Returns the first registers of the range, up to the limit. */
    SortedMap<Bytes, Register> scan(KeyRange range, int limit);

    /** Removes all registers. */
    void clear();

    /** Returns when all writes are durable. */
    void sync();

    /**
     * @param epoch the highest that it has seen
     * @param floor counts as promised for each key without a register
     * @param bytes of all registers, including tombstones
     */
    record Header(long epoch, Ballot floor, long bytes) {
        public static final Header EMPTY = new Header(0, Ballot.NONE, 0);
    }
}
