package meridian.console.history;

import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import meridian.base.Disk;
import meridian.base.Invariant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Round-robin metric store in a fixed-size file: three rings, each with coarser steps and longer retention than the
 * previous one. The content is also kept in memory (under 1 MiB).
 *
 * <p>The header names the metrics and the first step. Each later write is one slot, without fsync: a process crash
 * loses nothing, a machine crash the last slots.
 */
final class HistoryFile {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryFile.class);
    private static final int HEAD_BYTES = 4096;
    private static final int FORMAT = 0x4d_45_52_01;

    /** Each ring's step as a multiple of the previous ring's. */
    private static final int[] FACTORS = {1, 6, 10};

    private static final int[] SLOTS = {2160, 2880, 1008};

    private final Disk disk;
    private final Path file;
    private final List<String> names;
    private final List<Ring> rings;
    private boolean isFailing;

    private HistoryFile(Disk disk, Path file, List<String> names, List<Ring> rings) {
        this.disk = disk;
        this.file = file;
        this.names = names;
        this.rings = rings;
    }

    /**
     * Opens the file with its existing data for these metrics, or creates it.
     *
     * @param step in milliseconds; changing it discards the history
     */
    static HistoryFile open(Disk disk, Path file, long step, List<String> names) {
        Invariant.check(names.size() <= Ring.COLUMNS, "%d metrics exceed the file's capacity", names.size());
        HistoryFile opened = new HistoryFile(disk, file, List.copyOf(names), rings(step));
        try {
            if (!disk.exists(file) || !opened.read(disk.read(file), step)) {
                opened.writeAll();
            }
        } catch (UncheckedIOException e) {
            opened.reportError(e);
        }
        return opened;
    }

    private static List<Ring> rings(long step) {
        List<Ring> rings = new ArrayList<>();
        long length = step;
        for (int i = 0; i < SLOTS.length; i++) {
            length *= FACTORS[i];
            rings.add(new Ring(length, SLOTS[i]));
        }
        return rings;
    }

    List<Ring> rings() {
        return rings;
    }

    /** Returns the column of a metric, or a negative number. */
    int column(String name) {
        return names.indexOf(name);
    }

    /** @return whether the file can be used without rewriting it */
    private boolean read(byte[] content, long step) {
        List<String> before = names(content, step);
        if (before.isEmpty() || content.length != HEAD_BYTES + slotsBefore(rings.size()) * Ring.SLOT_BYTES) {
            return false;
        }
        ByteBuffer bytes = ByteBuffer.wrap(content).position(HEAD_BYTES);
        for (Ring ring : rings) {
            for (int slot = 0; slot < ring.slots(); slot++) {
                ring.decode(slot, bytes);
            }
        }
        if (before.equals(names)) {
            return true;
        }
        int[] from = new int[Ring.COLUMNS];
        Arrays.setAll(from, column -> column < names.size() ? before.indexOf(names.get(column)) : -1);
        rings.forEach(ring -> ring.arrange(from));
        return false;
    }

    /** Returns the metric names in the header; empty if the header is invalid or has another step. */
    private static List<String> names(byte[] content, long step) {
        List<String> names = new ArrayList<>();
        try {
            ByteBuffer head = ByteBuffer.wrap(content, 0, Math.min(HEAD_BYTES, content.length));
            if (head.getInt(HEAD_BYTES - Integer.BYTES) != sum(content)
                    || head.getInt() != FORMAT
                    || head.getLong() != step) {
                return List.of();
            }
            for (int left = head.getInt(); left > 0; left--) {
                byte[] name = new byte[head.getInt()];
                head.get(name);
                names.add(new String(name, StandardCharsets.UTF_8));
            }
            return List.copyOf(names);
        } catch (BufferUnderflowException | IndexOutOfBoundsException _) {
            return List.of();
        }
    }

    private byte[] head() {
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES)
                .putInt(FORMAT)
                .putLong(rings.getFirst().step())
                .putInt(names.size());
        for (String name : names) {
            byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
            head.putInt(bytes.length).put(bytes);
        }
        return head.putInt(HEAD_BYTES - Integer.BYTES, sum(head.array())).array();
    }

    private static int sum(byte[] head) {
        CRC32 sum = new CRC32();
        sum.update(head, 0, HEAD_BYTES - Integer.BYTES);
        return (int) sum.getValue();
    }

    private void writeAll() {
        ByteBuffer all = ByteBuffer.allocate(HEAD_BYTES + slotsBefore(rings.size()) * Ring.SLOT_BYTES);
        all.put(head());
        for (Ring ring : rings) {
            for (int slot = 0; slot < ring.slots(); slot++) {
                all.put(ring.encode(slot));
            }
        }
        disk.replace(file, all.array());
    }

    /** Records the step that just ended, and any coarser steps that it completes. */
    void add(long number, float[] row) {
        put(0, number, row);
        for (int i = 1; i < rings.size(); i++) {
            Ring finer = rings.get(i - 1);
            long whole = rings.get(0).step() * number / rings.get(i).step();
            if (!rings.get(i).has(whole)) {
                addMean(i, finer, whole);
            }
        }
    }

    private void addMean(int ring, Ring finer, long number) {
        float[] means = new float[Ring.COLUMNS];
        boolean isKnown = false;
        for (int column = 0; column < Ring.COLUMNS; column++) {
            means[column] = finer.mean((number - 1) * FACTORS[ring], number * FACTORS[ring], column);
            isKnown |= !Float.isNaN(means[column]);
        }
        if (isKnown) {
            put(ring, number, means);
        }
    }

    private void put(int index, long number, float[] row) {
        Ring ring = rings.get(index);
        ring.put(number, row);
        int slot = ring.slot(number);
        try {
            disk.overwrite(file, HEAD_BYTES + (long) (slotsBefore(index) + slot) * Ring.SLOT_BYTES, ring.encode(slot));
            isFailing = false;
        } catch (UncheckedIOException e) {
            reportError(e);
        }
    }

    private static int slotsBefore(int ring) {
        return Arrays.stream(SLOTS, 0, ring).sum();
    }

    /** A chart I/O error must not fail the node: the history continues in memory. */
    private void reportError(UncheckedIOException e) {
        if (!isFailing) {
            LOG.warn("Cannot use {}; chart history will be lost on restart: {}", file, e.getMessage());
        }
        isFailing = true;
    }
}
