package meridian.cache.persistence;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import meridian.base.Bytes;

/** The latest batches, in a ring buffer. As objects they would live just long enough to fill the old generation. */
final class ReplicationBacklog {
    /** By the position before each. */
    private final SequencedMap<Position, Stored> batches = new LinkedHashMap<>();

    private final byte[] ring;
    private long end;

    private record Stored(Position position, long start, int length) {}

    ReplicationBacklog(int bytes) {
        ring = new byte[bytes];
    }

    void add(Position previous, Batch batch) {
        if (batch.bytes() > ring.length) {
            clear();
            return;
        }
        if (offset(end) + batch.bytes() > ring.length) {
            end += ring.length - offset(end);
        }
        byte[] commands = batch.commands().array();
        System.arraycopy(commands, 0, ring, offset(end), commands.length);
        batches.put(previous, new Stored(batch.position(), end, commands.length));
        // With the overhead, which limits their number.
        end += batch.bytes();
        while (batches.firstEntry().getValue().start < end - ring.length) {
            batches.pollFirstEntry();
        }
    }

    /** All batches after that position; none if it is unknown. */
    List<Batch> after(Position from) {
        List<Batch> found = new ArrayList<>();
        for (Stored next = batches.get(from); next != null; next = batches.get(next.position)) {
            int at = offset(next.start);
            found.add(new Batch(
                    next.position, false, Bytes.EMPTY, Bytes.wrap(Arrays.copyOfRange(ring, at, at + next.length))));
        }
        return found;
    }

    private int offset(long total) {
        return Math.floorMod(total, ring.length);
    }

    void clear() {
        batches.clear();
    }
}
