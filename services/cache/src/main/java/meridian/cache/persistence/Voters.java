package meridian.cache.persistence;

import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** A primary's voters. While they change, a commit needs a majority of both the old and the new ones. */
final class Voters {
    private final ShardHost host;
    private final long epoch;
    private Set<String> current;
    private Set<String> next;

    /** The store may have either set, so the change can no longer be abandoned. */
    private boolean proposed;

    private boolean writing;

    Voters(ShardHost host, Quorum quorum) {
        this.host = host;
        this.epoch = quorum.epoch();
        this.current = quorum.voters();
        this.next = current;
    }

    long reached(ToLongFunction<String> fsynced) {
        return Math.min(Quorum.reached(current, fsynced), Quorum.reached(next, fsynced));
    }

    boolean contains(String node) {
        return current.contains(node) || next.contains(node);
    }

    /** @param onWritten gets the epoch that the store has */
    void poll(Assignment assignment, ToLongFunction<String> fsynced, long committed, LongConsumer onWritten) {
        if (!proposed) {
            Set<String> wanted = assignment.voters(current, node -> fsynced.applyAsLong(node) > 0);
            long reached = Quorum.reached(wanted, fsynced);
            next = reached > 0 ? wanted : current;
            proposed = !next.equals(current) && reached >= committed;
        }
        if (proposed && !writing) {
            writing = true;
            Quorum changed = new Quorum(epoch, next);
            host.updateQuorum(row -> row.epoch() == epoch ? changed : row)
                    .whenCompleteAsync(
                            (row, failure) -> {
                                writing = false;
                                if (changed.equals(row)) {
                                    current = next;
                                    proposed = false;
                                }
                                if (failure == null) {
                                    onWritten.accept(row.epoch());
                                }
                            },
                            host);
        }
    }
}
