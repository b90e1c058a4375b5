package meridian.coordination;

import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.store.Comparison;
import meridian.store.Comparison.Relation;
import meridian.store.Operation;
import meridian.store.Transaction;

/**
 * What somebody wants under a name. It decides from the queue as it stands whose turn it is. Whoever comes later stands
 * behind, so of those who wait it is never a later one's turn before an earlier one's, and a turn that has come does not
 * go away.
 */
sealed interface AcquireMode {
    /** The value of a session's key that shares. Whatever else a key says, it shares with nobody. */
    Bytes SHARED = Bytes.utf8("meridian:shared");

    /** The value of a session's key that wants a lock for itself, as etcd writes it. */
    Bytes EXCLUSIVE = Bytes.EMPTY;

    /** The value of a session's key that has both sides of a lock: it shares with nobody until it lets go of one. */
    Bytes BOTH = Bytes.utf8("meridian:both");

    /** What its key says. */
    Bytes value();

    QueueProgress progress(Ticket ticket, QueueSnapshot snapshot);

    /** Why it cannot be its turn, as things stand, however long it waits. */
    default Optional<String> objection(Ticket ticket, QueueSnapshot snapshot) {
        return Optional.empty();
    }

    /** Would it be its turn at once if it came now? */
    boolean fits(QueueSnapshot snapshot);

    /** What the session's own key has to say from now on, which stands in the queue already; nothing if it cannot be had. */
    default Optional<Bytes> joined(Bytes said) {
        return Optional.of(said);
    }

    /** What has to be true when the key at this place begins to say so. */
    default List<Comparison> mayJoin(Keys keys, Ticket ticket) {
        return List.of();
    }

    /** Why it cannot be had by a key that says something else. */
    default String clash() {
        return "the session stands there already, and wants something else: let go of that first";
    }

    /** Does a key that says this stand for the demand? */
    default boolean isMetBy(Bytes said) {
        return true;
    }

    /** The same, asked of the store. */
    default Comparison isMetAt(Bytes key) {
        return TxnOps.isThere(key);
    }

    /** Gives back what was got, or what waits, at a place. */
    default Transaction letGo(Ticket ticket) {
        return new Transaction(List.of(ticket.isThere()), List.of(TxnOps.delete(ticket.key())), List.of());
    }

    /**
     * The same for an attempt that is given up, unless its session has asked again since: then the key is read.
     *
     * @param asked when the attempt wrote the key
     */
    default Transaction takeBack(Ticket ticket, long asked) {
        return new Transaction(
                List.of(TxnOps.isUnchanged(ticket.key(), asked)),
                List.of(new Operation.Nested(letGo(ticket))),
                List.of(TxnOps.read(ticket.key())));
    }

    /** To lead: nobody stands before it, and its key says what it wants to be known by. */
    record Leading(Bytes value) implements AcquireMode {
        @Override
        public QueueProgress progress(Ticket ticket, QueueSnapshot snapshot) {
            return snapshot.isFirst(ticket) ? new QueueProgress.Now(0) : new QueueProgress.Later();
        }

        @Override
        public boolean fits(QueueSnapshot snapshot) {
            return snapshot.isEmpty();
        }

        @Override
        public Optional<Bytes> joined(Bytes said) {
            return Optional.of(value);
        }
    }

    /** The exclusive side of a lock: nobody stands before it. */
    record Exclusive() implements AcquireMode {
        @Override
        public Bytes value() {
            return EXCLUSIVE;
        }

        @Override
        public QueueProgress progress(Ticket ticket, QueueSnapshot snapshot) {
            return snapshot.isFirst(ticket) ? new QueueProgress.Now(0) : new QueueProgress.Later();
        }

        @Override
        public boolean fits(QueueSnapshot snapshot) {
            return snapshot.isEmpty();
        }

        /** A reader that became a writer would wait for the other readers, and they for it if they wanted the same. */
        @Override
        public Optional<Bytes> joined(Bytes said) {
            return said.equals(SHARED) ? Optional.empty() : Optional.of(said);
        }

        @Override
        public String clash() {
            return "the session shares the lock already, or waits to: let go of that first, because two who share and"
                    + " both want more would wait for each other";
        }

        @Override
        public boolean isMetBy(Bytes said) {
            return !said.equals(SHARED);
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

    /** The shared side of a lock: nobody stands before it who does not share. */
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
        public Optional<Bytes> joined(Bytes said) {
            return Optional.of(isMetBy(said) ? said : BOTH);
        }

        /** Who holds the exclusive side gets this one at once, so nobody ever waits with a key that has both. */
        @Override
        public List<Comparison> mayJoin(Keys keys, Ticket ticket) {
            return List.of(TxnOps.isFirst(keys.ofSessions(), ticket));
        }

        @Override
        public String clash() {
            return "the session waits for the exclusive side already: ask for the shared one when it has that";
        }

        @Override
        public boolean isMetBy(Bytes said) {
            return said.equals(SHARED) || said.equals(BOTH);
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

    /** So many permits of a semaphore: it and all who stand before it have no more than there are. */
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
        public Optional<String> objection(Ticket ticket, QueueSnapshot snapshot) {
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
        public Optional<Bytes> joined(Bytes said) {
            return isMetBy(said) ? Optional.of(said) : Optional.empty();
        }

        @Override
        public boolean isMetBy(Bytes said) {
            return said.equals(value());
        }

        @Override
        public Comparison isMetAt(Bytes key) {
            return TxnOps.says(key, Relation.EQUAL, value());
        }

        @Override
        public String clash() {
            return "the same attempt asked for another number of permits: give each attempt a number of its own";
        }
    }

    /** To go on together with so many others. */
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
        public Optional<String> objection(Ticket ticket, QueueSnapshot snapshot) {
            return snapshot.rounds()
                    .parties()
                    .filter(others -> others != parties && !snapshot.rounds().hasPassed(ticket))
                    .map(others -> "those who wait at this barrier say that it has " + others + " parties, not "
                            + parties + ": say the same");
        }

        @Override
        public boolean fits(QueueSnapshot snapshot) {
            return false;
        }
    }

    /** @param other what the key says from then on if it has both sides now */
    private static Transaction letGoOfSide(Ticket ticket, Bytes other, Comparison hasOnlyThis) {
        Operation end =
                TxnOps.nested(List.of(ticket.isThere(), hasOnlyThis), List.of(TxnOps.delete(ticket.key())), List.of());
        return new Transaction(
                List.of(ticket.isThere(), TxnOps.says(ticket.key(), Relation.EQUAL, BOTH)),
                List.of(TxnOps.rewrite(ticket.key(), other)),
                List.of(end));
    }
}
