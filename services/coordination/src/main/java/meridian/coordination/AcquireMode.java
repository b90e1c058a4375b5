package meridian.coordination;

import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.store.Comparison;
import meridian.store.Comparison.Relation;
import meridian.store.Operation;
import meridian.store.Transaction;

/**
 * The mode in which a name is acquired. It determines from the current queue whose turn it is. The queue is FIFO, so a
 * later waiter's turn never comes before an earlier one's, and a turn is never revoked.
 */
sealed interface AcquireMode {
    /** The value of a shared holder's key. Any other value is exclusive. */
    Bytes SHARED = Bytes.utf8("meridian:shared");

    /** The value of an exclusive holder's key, as etcd writes it. */
    Bytes EXCLUSIVE = Bytes.EMPTY;

    /** The value of a key that holds both sides of a lock: it is exclusive until it releases one. */
    Bytes BOTH = Bytes.utf8("meridian:both");

    /** Returns the value of its key. */
    Bytes value();

    /** Unless the mode shares the name, the turn belongs to the first entry. */
    default QueueProgress progress(Ticket ticket, QueueSnapshot snapshot) {
        return snapshot.isFirst(ticket) ? new QueueProgress.Now(0) : new QueueProgress.Later();
    }

    /** Returns why its turn can never come in the current state. */
    default Optional<String> rejection(Ticket ticket, QueueSnapshot snapshot) {
        return Optional.empty();
    }

    /** Returns whether a new request would be granted immediately. */
    default boolean fits(QueueSnapshot snapshot) {
        return snapshot.isEmpty();
    }

    /** Returns the new value for the session's key, which is already in the queue; empty if the modes conflict. */
    default Optional<Bytes> joined(Bytes reported) {
        return Optional.of(reported);
    }

    /** Returns the conditions for changing this ticket's key to that value. */
    default List<Comparison> mayJoin(Keys keys, Ticket ticket) {
        return List.of();
    }

    /** Returns the error for a key with a conflicting value. */
    default String clash() {
        return "the session already has an entry with another mode: release that first";
    }

    /** Returns whether a key with this value satisfies the request. */
    default boolean isMetBy(Bytes reported) {
        return true;
    }

    /** Returns the condition of {@link #isMetBy} as a comparison for the store. */
    default Comparison isMetAt(Bytes key) {
        return TxnOps.isThere(key);
    }

    /** Releases a ticket's hold, or cancels its wait. */
    default Transaction letGo(Ticket ticket) {
        return new Transaction(List.of(ticket.isThere()), List.of(TxnOps.delete(ticket.key())), List.of());
    }

    /**
     * The same for a canceled attempt, unless its session has retried since: then the key is read.
     *
     * @param requested the revision at which the attempt wrote the key
     */
    default Transaction takeBack(Ticket ticket, long requested) {
        return new Transaction(
                List.of(TxnOps.isUnchanged(ticket.key(), requested)),
                List.of(new Operation.Nested(letGo(ticket))),
                List.of(TxnOps.read(ticket.key())));
    }

    /** Leadership: it is first in the queue, and its key holds the proclaimed value. */
    record Leading(Bytes value) implements AcquireMode {
        @Override
        public Optional<Bytes> joined(Bytes reported) {
            return Optional.of(value);
        }
    }

    /** The exclusive side of a lock: it is first in the queue. */
    record Exclusive() implements AcquireMode {
        @Override
        public Bytes value() {
            return EXCLUSIVE;
        }

        /** An upgrading reader would wait for the other readers, and deadlock with any that also upgrade. */
        @Override
        public Optional<Bytes> joined(Bytes reported) {
            return reported.equals(SHARED) ? Optional.empty() : Optional.of(reported);
        }

        @Override
        public String clash() {
            return "the session already holds or waits for the shared side: release that first, because two upgrading readers would deadlock";
        }

        @Override
        public boolean isMetBy(Bytes reported) {
            return !reported.equals(SHARED);
        }

        @Override
        public Comparison isMetAt(Bytes key) {
            return TxnOps.says(key, Relation.NOT_EQUAL, SHARED);
        }

        @Override
        public Transaction letGo(Ticket ticket) {
            return letGoOfSide(ticket, SHARED, TxnOps.says(ticket.key(), Relation.NOT_EQUAL, SHARED));
        }
    }

    /** The shared side of a lock: no exclusive entry is ahead of it. */
    record Shared() implements AcquireMode {
        @Override
        public Bytes value() {
            return SHARED;
        }

        @Override
        public QueueProgress progress(Ticket ticket, QueueSnapshot snapshot) {
            return snapshot.isAnyExclusiveBefore(ticket) ? new QueueProgress.Later() : new QueueProgress.Now(0);
        }

        @Override
        public boolean fits(QueueSnapshot snapshot) {
            return !snapshot.isAnyExclusive();
        }

        @Override
        public Optional<Bytes> joined(Bytes reported) {
            return Optional.of(isMetBy(reported) ? reported : BOTH);
        }

        /** The exclusive holder gets this side immediately, so a key with both sides never waits. */
        @Override
        public List<Comparison> mayJoin(Keys keys, Ticket ticket) {
            return List.of(TxnOps.isFirst(keys.ofSessions(), ticket));
        }

        @Override
        public String clash() {
            return "the session is waiting for the exclusive side: request the shared one once it holds that";
        }

        @Override
        public boolean isMetBy(Bytes reported) {
            return reported.equals(SHARED) || reported.equals(BOTH);
        }

        @Override
        public Comparison isMetAt(Bytes key) {
            return TxnOps.says(key, Relation.NOT_EQUAL, EXCLUSIVE);
        }

        @Override
        public Transaction letGo(Ticket ticket) {
            return letGoOfSide(ticket, EXCLUSIVE, TxnOps.says(ticket.key(), Relation.EQUAL, SHARED));
        }
    }

    /** Permits of a semaphore: it and all entries ahead of it need no more than the total. */
    record Permits(int count) implements AcquireMode {
        @Override
        public Bytes value() {
            return Bytes.utf8(Integer.toString(count));
        }

        @Override
        public QueueProgress progress(Ticket ticket, QueueSnapshot snapshot) {
            return snapshot.quota().reaches(ticket) ? new QueueProgress.Now(0) : new QueueProgress.Later();
        }

        @Override
        public Optional<String> rejection(Ticket ticket, QueueSnapshot snapshot) {
            PermitQuota quota = snapshot.quota();
            return count <= quota.permits() || quota.reaches(ticket)
                    ? Optional.empty()
                    : Optional.of(quota.tooMany(count));
        }

        @Override
        public boolean fits(QueueSnapshot snapshot) {
            return count <= snapshot.quota().free();
        }

        @Override
        public Optional<Bytes> joined(Bytes reported) {
            return isMetBy(reported) ? Optional.of(reported) : Optional.empty();
        }

        @Override
        public boolean isMetBy(Bytes reported) {
            return reported.equals(value());
        }

        @Override
        public Comparison isMetAt(Bytes key) {
            return TxnOps.says(key, Relation.EQUAL, value());
        }

        @Override
        public String clash() {
            return "the same attempt requested a different number of permits: use a new attempt number";
        }
    }

    /** A party of a barrier of this size. */
    record Party(int parties) implements AcquireMode {
        @Override
        public Bytes value() {
            return Bytes.utf8(Integer.toString(parties));
        }

        @Override
        public QueueProgress progress(Ticket ticket, QueueSnapshot snapshot) {
            return snapshot.rounds().progress(ticket, parties);
        }

        @Override
        public Optional<String> rejection(Ticket ticket, QueueSnapshot snapshot) {
            return snapshot.rounds()
                    .parties()
                    .filter(others -> others != parties && !snapshot.rounds().hasPassed(ticket))
                    .map(others -> "the parties waiting at this barrier specify " + others + " parties, not " + parties
                            + ": use the same number");
        }

        @Override
        public boolean fits(QueueSnapshot snapshot) {
            return false;
        }
    }

    /** @param other the key's new value if it currently has both sides */
    private static Transaction letGoOfSide(Ticket ticket, Bytes other, Comparison hasOnlyThis) {
        Operation end =
                TxnOps.nested(List.of(ticket.isThere(), hasOnlyThis), List.of(TxnOps.delete(ticket.key())), List.of());
        return new Transaction(
                List.of(ticket.isThere(), TxnOps.says(ticket.key(), Relation.EQUAL, BOTH)),
                List.of(TxnOps.rewrite(ticket.key(), other)),
                List.of(end));
    }
}
