package meridian.coordination;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.store.Comparison;
import meridian.store.Comparison.Relation;
import meridian.store.KeyValue;

/**
 * A semaphore's number of permits, and how far into the queue they reach.
 *
 * <p>The holders are the first entries of the queue: all that fit, together with those ahead of them. When the number
 * decreases, holders keep their permits; so it is stored with the position of the last holder at that time.
 */
final class PermitQuota {
    private static final int DIGITS = 10;
    private static final Ticket BEFORE_ALL = new Ticket(0, Bytes.EMPTY);

    private final NavigableMap<Ticket, KeyValue> inOrder;
    private Optional<KeyValue> record = Optional.empty();
    private int permits;
    private long through;

    /** The last holder. It never moves back: holders keep their permits. */
    private Ticket last = BEFORE_ALL;

    private long held;

    /** @param inOrder the queue's entries, kept up to date by its owner */
    PermitQuota(NavigableMap<Ticket, KeyValue> inOrder) {
        this.inOrder = inOrder;
    }

    /** Fixed-width digits, so that the store's value comparison orders the numbers. */
    static Bytes value(int permits, long through) {
        return Bytes.utf8(digits(permits) + " " + through);
    }

    /** True if there are at least this many. Never true if the number is not set. */
    static Comparison isAtLeast(Bytes key, int permits) {
        return TxnOps.says(key, Relation.GREATER, Bytes.utf8(digits(permits)));
    }

    private static String digits(int permits) {
        String digits = Integer.toString(permits);
        return "0".repeat(DIGITS - digits.length()) + digits;
    }

    void send(Optional<KeyValue> what) {
        record = what;
        String[] parts = what.map(it -> it.value().toUtf8()).orElse("").split(" ", 2);
        permits = Math.clamp(TxnOps.number(Bytes.utf8(parts[0]), 0), 0, Integer.MAX_VALUE);
        through = parts.length < 2 ? 0 : TxnOps.number(Bytes.utf8(parts[1]), 0);
    }

    /** An entry was added, or requests another number. */
    void put(Ticket ticket, KeyValue keyValue) {
        if (ticket.compareTo(last) <= 0) {
            held += need(keyValue);
        }
    }

    void remove(Ticket ticket, KeyValue keyValue) {
        if (ticket.compareTo(last) <= 0) {
            held -= need(keyValue);
        }
    }

    /** A foreign key without a number counts as one permit. */
    private static long need(KeyValue keyValue) {
        return Math.max(1, TxnOps.number(keyValue.value(), 1));
    }

    private void advance() {
        for (Map.Entry<Ticket, KeyValue> next = inOrder.higherEntry(last);
                next != null;
                next = inOrder.higherEntry(last)) {
            long need = need(next.getValue());
            if (next.getKey().revision() > through && held + need > permits) {
                return;
            }
            held += need;
            last = next.getKey();
        }
    }

    boolean reaches(Ticket ticket) {
        advance();
        return ticket.compareTo(last) <= 0;
    }

    int permits() {
        return permits;
    }

    /** Whether the number of permits is set. */
    boolean isSaid() {
        return record.isPresent();
    }

    /** The revision that set the number; 0 if it is not set. */
    long revision() {
        return record.map(KeyValue::modRevision).orElse(0L);
    }

    /** Negative when more are held than there are now. */
    int available() {
        advance();
        return Math.clamp(permits - held, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** The permits that a new request could get immediately. */
    int free() {
        int available = available();
        return inOrder.higherKey(last) == null ? Math.max(0, available) : 0;
    }

    /** The position up to which all entries hold permits now, however the number changes. */
    long heldThrough() {
        advance();
        return last.revision();
    }

    String tooMany(int count) {
        return isSaid()
                ? count + " permits were requested, but there are " + permits
                        + " in all: request fewer, or raise the limit"
                : "the number of permits is not set: set it first";
    }
}
