package meridian.cache.data;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A list of byte strings, with fast access at both ends and by index. */
public final class ByteList extends Collection {
    private static final int SLOTS_MIN = 4;

    private byte[] @Nullable [] ring = new byte[SLOTS_MIN][];
    private int first;
    private int size;

    public ByteList() {
        grew((long) SLOTS_MIN * Sizes.REFERENCE);
    }

    @Override
    public Type type() {
        return Type.LIST;
    }

    @Override
    public int size() {
        return size;
    }

    private int slot(int index) {
        return (first + index) & (ring.length - 1);
    }

    public byte[] get(int index) {
        return Objects.requireNonNull(ring[slot(Objects.checkIndex(index, size))]);
    }

    public void set(int index, byte[] element) {
        byte[] old = get(index);
        UndoLog.onRollback(() -> set(index, old));
        grew(Sizes.of(element) - (long) Sizes.of(old));
        ring[slot(index)] = element;
    }

    public void addFirst(byte[] element) {
        UndoLog.onRollback(this::removeFirst);
        reserve();
        first = (first - 1) & (ring.length - 1);
        ring[first] = element;
        size++;
        grew(Sizes.of(element));
    }

    public void addLast(byte[] element) {
        UndoLog.onRollback(this::removeLast);
        reserve();
        ring[slot(size)] = element;
        size++;
        grew(Sizes.of(element));
    }

    public byte[] removeFirst() {
        byte[] element = get(0);
        UndoLog.onRollback(() -> addFirst(element));
        ring[first] = null;
        first = slot(1);
        removed(element);
        return element;
    }

    public byte[] removeLast() {
        byte[] element = get(size - 1);
        UndoLog.onRollback(() -> addLast(element));
        ring[slot(size - 1)] = null;
        removed(element);
        return element;
    }

    private void removed(byte[] element) {
        size--;
        grew(-Sizes.of(element));
        if (ring.length > SLOTS_MIN && size < ring.length / 4) {
            resize(ring.length / 2);
        }
    }

    /** Shifts the elements from that index on. */
    public void add(int index, byte[] element) {
        addLast(element);
        saveAll();
        for (int i = size - 1; i > index; i--) {
            ring[slot(i)] = ring[slot(i - 1)];
        }
        ring[slot(index)] = element;
    }

    /** Removes up to this many equal elements, from the tail if the count is negative; all if it is 0. */
    public int remove(byte[] element, int count) {
        int most = count == 0 ? size : Math.abs(count);
        boolean[] going = new boolean[size];
        int found = 0;
        for (int i = 0; i < size && found < most; i++) {
            int index = count < 0 ? size - 1 - i : i;
            if (Arrays.equals(get(index), element)) {
                going[index] = true;
                found++;
            }
        }
        if (found > 0) {
            saveAll();
            int kept = 0;
            for (int i = 0; i < going.length; i++) {
                if (!going[i]) {
                    ring[slot(kept++)] = ring[slot(i)];
                }
            }
            for (int i = kept; i < going.length; i++) {
                ring[slot(i)] = null;
            }
            size = kept;
            grew(-(long) found * Sizes.of(element));
        }
        return found;
    }

    private void saveAll() {
        if (UndoLog.isRecording()) {
            byte[] @Nullable [] oldRing = ring.clone();
            int oldFirst = first;
            int oldSize = size;
            long oldBytes = bytes();
            UndoLog.onRollback(() -> {
                ring = oldRing;
                first = oldFirst;
                size = oldSize;
                grew(oldBytes - bytes());
            });
        }
    }

    private void reserve() {
        if (size == ring.length) {
            resize(ring.length * 2);
        }
    }

    private void resize(int slots) {
        byte[] @Nullable [] next = new byte[slots][];
        for (int i = 0; i < size; i++) {
            next[i] = ring[slot(i)];
        }
        grew((long) (slots - ring.length) * Sizes.REFERENCE);
        ring = next;
        first = 0;
    }
}
