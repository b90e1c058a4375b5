package meridian.kafka.delay;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Pending messages of one partition, ordered by due time. They are delivered out of offset order, so an offset alone
 * does not identify the delivered ones: a bitmap has one bit for each later message. Both are committed with each move,
 * and are all that a successor needs.
 *
 * @param <M> the cached form of a message
 */
final class WaitingMessages<M> {
    /** Maximum read-ahead from the first pending message, in messages: the committed bitmap has a bit for each. */
    static final int SPAN_MAX = 1 << 18;

    private static final int SHARE_MOVED = 4;

    /** One call takes no further message once it has this many bytes. They are all in memory until they are sent. */
    static final long TAKEN_BYTES_MAX = 16 << 20;

    private final PriorityQueue<Waiting<M>> waiting = new PriorityQueue<>(
            Comparator.<Waiting<M>>comparingLong(Waiting::due).thenComparingLong(Waiting::offset));
    private final BitSet gone;
    private long first;
    private long next;

    /** @param message empty if it has to be read again */
    record Waiting<M>(long offset, long due, long bytes, Optional<M> message) {}

    /** @param notes one bit for each message after the offset */
    record Position(long offset, String notes) {}

    private WaitingMessages(long first, BitSet gone) {
        this.first = first;
        this.next = first;
        this.gone = gone;
    }

    static <M> WaitingMessages<M> resume(Position position) {
        return new WaitingMessages<>(position.offset, decode(position.notes));
    }

    /** The next offset to read. */
    long next() {
        return next;
    }

    /** Whether messages must be delivered before more can be added. */
    boolean isFull() {
        return next - first >= SPAN_MAX;
    }

    /** The cached pending messages. */
    Stream<M> kept() {
        return waiting.stream().flatMap(each -> each.message().stream());
    }

    /** Adds the next message, unless it was already moved. Skipped offsets have no messages. */
    void add(long offset, long due, long bytes, Optional<M> message) {
        gone.set((int) (next - first), (int) (offset - first));
        next = offset + 1;
        if (!gone.get((int) (offset - first))) {
            waiting.add(new Waiting<>(offset, due, bytes, message));
        }
    }

    /** When the next one is due, if any waits. */
    Optional<Long> nextDue() {
        return Optional.ofNullable(waiting.peek()).map(Waiting::due);
    }

    /** Removes the due messages, earliest first. */
    List<Waiting<M>> take(long now, int max) {
        List<Waiting<M>> due = new ArrayList<>();
        long bytes = 0;
        while (due.size() < max && bytes < TAKEN_BYTES_MAX && !waiting.isEmpty() && waiting.element().due <= now) {
            Waiting<M> each = waiting.remove();
            gone.set((int) (each.offset - first));
            due.add(each);
            bytes += each.bytes;
        }
        return due;
    }

    /**
     * Removes the oldest messages if they block the window, to be appended to the topic again. None if many are
     * pending, since that would never end.
     */
    List<Waiting<M>> takeOldest() {
        if (!isFull() || waiting.size() > SPAN_MAX / 2) {
            return List.of();
        }
        long[] bytes = {0};
        List<Waiting<M>> oldest = waiting.stream()
                .filter(each -> each.offset - first < SPAN_MAX / SHARE_MOVED)
                .sorted(Comparator.comparingLong(Waiting::offset))
                .takeWhile(each -> (bytes[0] += each.bytes) - each.bytes < TAKEN_BYTES_MAX)
                .toList();
        waiting.removeAll(new HashSet<>(oldest));
        oldest.forEach(each -> gone.set((int) (each.offset - first)));
        return oldest;
    }

    /** The remaining messages, to be committed with the moves. */
    Position position() {
        int left = Math.min(gone.nextClearBit(0), (int) (next - first));
        if (left > 0) {
            BitSet rest = gone.get(left, Math.max(left, gone.length()));
            gone.clear();
            gone.or(rest);
            first += left;
        }
        return new Position(first, encode(gone));
    }

    private static String encode(BitSet bits) {
        if (bits.isEmpty()) {
            return "";
        }
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(packed)) {
            out.write(bits.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(packed.toByteArray());
    }

    private static BitSet decode(String notes) {
        if (notes.isEmpty()) {
            return new BitSet();
        }
        try (InflaterInputStream in = new InflaterInputStream(
                new ByteArrayInputStream(Base64.getDecoder().decode(notes)))) {
            return BitSet.valueOf(in.readNBytes(SPAN_MAX));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
