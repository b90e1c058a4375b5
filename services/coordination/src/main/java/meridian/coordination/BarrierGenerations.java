package meridian.coordination;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import meridian.base.Bytes;
import meridian.store.KeyValue;
import meridian.store.Transaction;

/**
 * The rounds of a barrier. One key records the parties whose round is complete, by the revision of each one's ticket
 * and its arrival index in its round: {@code 31:0 40:1 57:2}. Parties behind all of these wait for the next round.
 *
 * <p>A full round is a momentary observation, not a state: any node that sees it records it by compare-and-swap, and
 * only the record counts. So it does not matter how many nodes see it, or whether one of them dies: no party passes
 * before it is written, and afterwards all agree on which parties pass. A later retry gets the same result, whichever
 * parties have left by then.
 */
final class BarrierGenerations {
    private final Bytes key;
    private final NavigableMap<Ticket, KeyValue> inOrder;
    private Optional<KeyValue> record = Optional.empty();
    private long through;

    /** The parties that have passed and are still present, with their arrival indexes. */
    private final NavigableMap<Ticket, Integer> passed = new TreeMap<>();

    /** @param inOrder the queue's entries, kept up to date by its owner */
    BarrierGenerations(Bytes key, NavigableMap<Ticket, KeyValue> inOrder) {
        this.key = key;
        this.inOrder = inOrder;
    }

    /** Whether the ticket is in the record, so that its round is complete. */
    static boolean isPassed(Ticket ticket, Optional<KeyValue> record) {
        return arrivals(record).containsKey(ticket.revision());
    }

    private static Map<Long, Integer> arrivals(Optional<KeyValue> record) {
        Map<Long, Integer> arrivals = new HashMap<>();
        for (String party : record.map(it -> it.value().toUtf8()).orElse("").split(" ", -1)) {
            int colon = party.indexOf(':');
            if (colon > 0) {
                long arrival = TxnOps.number(Bytes.utf8(party.substring(colon + 1)), 0);
                arrivals.put(TxnOps.number(Bytes.utf8(party.substring(0, colon)), 0), (int) arrival);
            }
        }
        return arrivals;
    }

    void send(Optional<KeyValue> what) {
        record = what;
        passed.clear();
        arrivals(what).forEach((revision, arrival) -> {
            through = Math.max(through, revision);
            inOrder.subMap(firstAt(revision), firstAt(revision + 1))
                    .keySet()
                    .forEach(ticket -> passed.put(ticket, arrival));
        });
    }

    private static Ticket firstAt(long revision) {
        return new Ticket(revision, Bytes.EMPTY);
    }

    void remove(Ticket ticket) {
        passed.remove(ticket);
    }

    private NavigableMap<Ticket, KeyValue> waiting() {
        return inOrder.tailMap(firstAt(through + 1), true);
    }

    boolean hasPassed(Ticket ticket) {
        return passed.containsKey(ticket);
    }

    QueueProgress progress(Ticket ticket, int parties) {
        Integer arrival = passed.get(ticket);
        if (arrival != null) {
            return new QueueProgress.Now(arrival);
        }
        return lastOf(parties)
                .filter(last -> ticket.compareTo(last) <= 0)
                .<QueueProgress>map(last -> new QueueProgress.Soon(complete(last)))
                .orElseGet(QueueProgress.Later::new);
    }

    /** The last ticket of the next round if it is full. A party with a different number must leave first. */
    private Optional<Ticket> lastOf(int parties) {
        if (inOrder.size() - passed.size() < parties) {
            return Optional.empty();
        }
        Bytes same = new AcquireMode.Party(parties).value();
        Optional<Ticket> last = Optional.empty();
        int left = parties;
        for (Map.Entry<Ticket, KeyValue> next : waiting().entrySet()) {
            if (left-- == 0) {
                break;
            }
            if (!next.getValue().value().equals(same)) {
                return Optional.empty();
            }
            last = Optional.of(next.getKey());
        }
        return last;
    }

    private Transaction complete(Ticket last) {
        StringJoiner parties = new StringJoiner(" ");
        passed.forEach((ticket, arrival) -> parties.add(ticket.revision() + ":" + arrival));
        int arrival = 0;
        for (Ticket ticket : waiting().headMap(last, true).keySet()) {
            parties.add(ticket.revision() + ":" + arrival++);
        }
        long revision = record.map(KeyValue::modRevision).orElse(0L);
        return new Transaction(
                List.of(TxnOps.isUnchanged(key, revision)),
                List.of(TxnOps.put(key, Bytes.utf8(parties.toString()), 0)),
                List.of());
    }

    /** The number of parties according to the first entry of the next round. */
    Optional<Integer> parties() {
        return Optional.ofNullable(waiting().firstEntry())
                .map(first -> Math.clamp(TxnOps.number(first.getValue().value(), 0), 0, Integer.MAX_VALUE));
    }
}
