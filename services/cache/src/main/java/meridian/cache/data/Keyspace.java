package meridian.cache.data;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import meridian.base.Randomness;
import org.jspecify.annotations.Nullable;

/**
 * All keys of a database with their values. Keys and short strings are packed into large arrays, so that the garbage collector
 * has little to look at, however many there are. An entry is known by its address until the next change.
 *
 * <p>Entries are only ever added behind the last one. When an eighth of the memory holds what is no longer wanted, the arrays
 * with the least in them are emptied, a few entries with each change. The index is in the order of hashes, as in {@link ByteMap}.
 */
public final class Keyspace {
    /** The address of nothing. */
    public static final long NONE = -1;

    /** For keys that do not end. */
    public static final long NEVER = 0;

    public static final int KEY_BYTES_MAX = 0xFFFF;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);

    /** Small enough not to be treated as a single huge object by the collector. */
    private static final int SLAB_BITS = 20;

    private static final int SLAB_BYTES = (1 << SLAB_BITS) - 64;

    // An entry: when it was touched, its end, what it is, the lengths of its key and its value, the key, the value.
    private static final int TOUCHED = 0;
    private static final int END = 4;
    private static final int VALUE_LENGTH = 12;
    private static final int KEY_LENGTH = 16;
    private static final int KIND = 18;
    private static final int HEADER = 20;

    // Behind the last entry of a slab is 0.
    private static final byte TEXT = 1;
    /** The value is the number of an object. */
    private static final byte OBJECT = 2;
    /** Longer strings are objects: to move them would take long. */
    private static final int TEXT_BYTES_MAX = 32 << 10;

    private static final int SEGMENT_BITS = 8;
    private static final int SLOTS_MIN = 8;
    private static final int CLEANED_AT_ONCE = 8;

    /** Of each part of the hashes, a table of {@code hash:32 | address/8:32}; 0 for a free slot. */
    private final long[][] segments = new long[1 << SEGMENT_BITS][];

    private final int[] counts = new int[1 << SEGMENT_BITS];
    private final List<byte @Nullable []> slabs = new ArrayList<>();
    private final Deque<Integer> freeSlabs = new ArrayDeque<>();
    private final List<@Nullable Object> objects = new ArrayList<>();
    private final Deque<Integer> freeObjects = new ArrayDeque<>();
    private int[] live = new int[4];
    private int current = -1;
    private int used = SLAB_BYTES;
    private int victim = -1;
    private int cleaned;
    private int size;
    private int ending;
    private long liveBytes;
    private long indexBytes;
    private long objectBytes;
    private int allocated;

    public int size() {
        return size;
    }

    /** How many keys have an end. */
    public int ending() {
        return ending;
    }

    /** What all of it takes in memory, whether anything is in it or not. */
    public long bytes() {
        return (long) allocated * SLAB_BYTES + indexBytes + objectBytes;
    }

    /** What it takes in memory once it is tidied up. */
    public long liveBytes() {
        return liveBytes + indexBytes + objectBytes;
    }

    // The index.

    private static int homeBits(long[] table) {
        return Integer.numberOfTrailingZeros(table.length);
    }

    private static int home(int hash, long[] table) {
        return hash << SEGMENT_BITS >>> (Integer.SIZE - homeBits(table));
    }

    private static int hashOf(long word) {
        return (int) (word >>> Integer.SIZE);
    }

    private static long addressOf(long word) {
        // One is added, so that no word is 0.
        return ((word & 0xFFFF_FFFFL) - 1) << 3;
    }

    private static long word(int hash, long address) {
        return (long) hash << Integer.SIZE | ((address >>> 3) + 1);
    }

    /** The slot of the key's entry in its segment, or -1. */
    private int slot(byte[] key, int hash, long @Nullable [] table) {
        if (table == null) {
            return -1;
        }
        int slot = home(hash, table);
        for (long word = table[slot]; word != 0; word = table[slot]) {
            if (hashOf(word) == hash && isKey(addressOf(word), key)) {
                return slot;
            }
            slot = (slot + 1) & (table.length - 1);
        }
        return -1;
    }

    private boolean isKey(long address, byte[] key) {
        byte[] slab = slab(address);
        int at = offset(address);
        return keyLength(slab, at) == key.length
                && Arrays.equals(slab, at + HEADER, at + HEADER + key.length, key, 0, key.length);
    }

    private void index(int hash, long address) {
        int number = hash >>> (Integer.SIZE - SEGMENT_BITS);
        long[] table = segments[number];
        if (table == null) {
            table = new long[SLOTS_MIN];
            segments[number] = table;
            indexBytes += (long) SLOTS_MIN * Long.BYTES;
        } else if (counts[number] + 1 > table.length - table.length / 4) {
            table = resize(number, table.length * 2);
        }
        enter(table, word(hash, address));
        counts[number]++;
    }

    private static void enter(long[] table, long word) {
        int slot = home(hashOf(word), table);
        while (table[slot] != 0) {
            slot = (slot + 1) & (table.length - 1);
        }
        table[slot] = word;
    }

    private long[] resize(int number, int slots) {
        long[] old = segments[number];
        long[] table = new long[slots];
        for (long word : old) {
            if (word != 0) {
                enter(table, word);
            }
        }
        indexBytes += (long) (slots - old.length) * Long.BYTES;
        segments[number] = table;
        return table;
    }

    private void free(int number, long[] table, int gap) {
        int mask = table.length - 1;
        int free = gap;
        for (int slot = (gap + 1) & mask; table[slot] != 0; slot = (slot + 1) & mask) {
            if (((slot - home(hashOf(table[slot]), table)) & mask) >= ((slot - free) & mask)) {
                table[free] = table[slot];
                free = slot;
            }
        }
        table[free] = 0;
        counts[number]--;
        if (table.length > SLOTS_MIN && counts[number] < table.length / 8) {
            resize(number, table.length / 2);
        }
    }

    // The slabs.

    private byte[] slab(long address) {
        byte[] slab = slabs.get((int) (address >>> SLAB_BITS));
        if (slab == null) {
            throw new IllegalStateException("nothing is at " + address);
        }
        return slab;
    }

    private static int offset(long address) {
        return (int) address & ((1 << SLAB_BITS) - 1);
    }

    private static int keyLength(byte[] slab, int at) {
        return (short) SHORT.get(slab, at + KEY_LENGTH) & 0xFFFF;
    }

    private static int padded(int keyLength, int valueLength) {
        return (HEADER + keyLength + valueLength + 7) & -8;
    }

    private int entryBytes(long address) {
        byte[] slab = slab(address);
        int at = offset(address);
        return padded(keyLength(slab, at), (int) INT.get(slab, at + VALUE_LENGTH));
    }

    /** Makes room behind the last entry. */
    private long reserve(int bytes) {
        if (used + bytes > SLAB_BYTES) {
            Integer free = freeSlabs.poll();
            if (free == null) {
                free = slabs.size();
                slabs.add(null);
                live = free < live.length ? live : Arrays.copyOf(live, live.length * 2);
            }
            if (slabs.get(free) == null) {
                slabs.set(free, new byte[SLAB_BYTES]);
                allocated++;
            }
            current = free;
            used = 0;
        }
        long address = (long) current << SLAB_BITS | used;
        used += bytes;
        live[current] += bytes;
        liveBytes += bytes;
        return address;
    }

    private void release(long address) {
        int bytes = entryBytes(address);
        live[(int) (address >>> SLAB_BITS)] -= bytes;
        liveBytes -= bytes;
    }

    /** Goes on emptying the slab that has the least in it. */
    private void clean() {
        if (victim < 0) {
            long dead = (long) allocated * SLAB_BYTES - liveBytes;
            if (allocated <= 2 || dead <= (long) allocated * SLAB_BYTES / 8 + SLAB_BYTES) {
                return;
            }
            victim = emptiest();
            cleaned = 0;
        }
        byte[] slab = slab((long) victim << SLAB_BITS);
        for (int i = 0; i < CLEANED_AT_ONCE && victim >= 0; i++) {
            if (live[victim] == 0 || cleaned + HEADER > SLAB_BYTES || slab[cleaned + KIND] == 0) {
                retire(slab);
            } else {
                int bytes = padded(keyLength(slab, cleaned), (int) INT.get(slab, cleaned + VALUE_LENGTH));
                move((long) victim << SLAB_BITS | cleaned, slab, bytes);
                cleaned += bytes;
            }
        }
    }

    private int emptiest() {
        int found = -1;
        for (int i = 0; i < slabs.size(); i++) {
            if (i != current
                    && slabs.get(i) != null
                    && !freeSlabs.contains(i)
                    && (found < 0 || live[i] < live[found])) {
                found = i;
            }
        }
        return found;
    }

    private void retire(byte[] slab) {
        if (freeSlabs.isEmpty()) {
            // What is behind the last entry has to look like nothing.
            Arrays.fill(slab, (byte) 0);
            freeSlabs.add(victim);
        } else {
            slabs.set(victim, null);
            allocated--;
            freeSlabs.addLast(victim);
        }
        victim = -1;
    }

    private void move(long address, byte[] slab, int bytes) {
        byte[] key = key(address);
        int hash = Hashing.hash(key);
        long[] table = segments[hash >>> (Integer.SIZE - SEGMENT_BITS)];
        int slot = slot(key, hash, table);
        if (slot >= 0 && addressOf(table[slot]) == address) {
            long next = reserve(bytes);
            System.arraycopy(slab, offset(address), slab(next), offset(next), bytes);
            live[victim] -= bytes;
            liveBytes -= bytes;
            table[slot] = word(hash, next);
        }
    }

    // What others see.

    public long find(byte[] key) {
        int hash = Hashing.hash(key);
        long[] table = segments[hash >>> (Integer.SIZE - SEGMENT_BITS)];
        int slot = slot(key, hash, table);
        return slot < 0 ? NONE : addressOf(table[slot]);
    }

    public byte[] key(long address) {
        byte[] slab = slab(address);
        int at = offset(address);
        return Arrays.copyOfRange(slab, at + HEADER, at + HEADER + keyLength(slab, at));
    }

    /** The end of the entry in milliseconds since 1970, or {@link #NEVER}. */
    public long end(long address) {
        return (long) LONG.get(slab(address), offset(address) + END);
    }

    public void setEnd(long address, long unixMillis) {
        if (UndoLog.isRecording()) {
            save(key(address));
        }
        ending += (unixMillis == NEVER ? 0 : 1) - (end(address) == NEVER ? 0 : 1);
        LONG.set(slab(address), offset(address) + END, unixMillis);
    }

    /** What the key and its value take in memory. */
    public long entryBytesWithValue(long address) {
        long outside = 0;
        if (isObject(address)) {
            outside = object(address) instanceof Collection collection
                    ? collection.bytes()
                    : text(address).length();
        }
        return entryBytes(address) + Long.BYTES + outside;
    }

    /** When it was last used, by whatever count its owner has. */
    public int touched(long address) {
        return (int) INT.get(slab(address), offset(address) + TOUCHED);
    }

    public void touch(long address, int time) {
        INT.set(slab(address), offset(address) + TOUCHED, time);
    }

    private boolean isObject(long address) {
        return slab(address)[offset(address) + KIND] == OBJECT;
    }

    /** The value if it is no string. */
    public @Nullable Collection collection(long address) {
        return isObject(address) && object(address) instanceof Collection collection ? collection : null;
    }

    private @Nullable Object object(long address) {
        return objects.get(objectNumber(address));
    }

    private int objectNumber(long address) {
        byte[] slab = slab(address);
        int at = offset(address);
        return (int) INT.get(slab, at + HEADER + keyLength(slab, at));
    }

    /** The value of a string, where it lies. It is to be read before the next change. */
    public Text text(long address) {
        if (isObject(address)) {
            byte[] text = (byte[]) object(address);
            return new Text(text == null ? new byte[0] : text, 0, text == null ? 0 : text.length);
        }
        byte[] slab = slab(address);
        int at = offset(address);
        return new Text(slab, at + HEADER + keyLength(slab, at), (int) INT.get(slab, at + VALUE_LENGTH));
    }

    /** A part of an array. */
    public static final class Text {
        private final byte[] array;
        private final int offset;
        private final int length;

        Text(byte[] array, int offset, int length) {
            this.array = array;
            this.offset = offset;
            this.length = length;
        }

        public byte[] array() {
            return array;
        }

        public int offset() {
            return offset;
        }

        public int length() {
            return length;
        }

        public byte[] copy() {
            return Arrays.copyOfRange(array, offset, offset + length);
        }
    }

    /** Replaces what was there. */
    public long put(byte[] key, byte[] text, long end, int time) {
        save(key);
        if (text.length <= TEXT_BYTES_MAX) {
            return put(key, TEXT, text, end, time);
        }
        objectBytes += Sizes.of(text);
        return put(key, OBJECT, reference(text), end, time);
    }

    /** Replaces what was there. */
    public long put(byte[] key, Collection collection, long end, int time) {
        save(key);
        objectBytes += collection.report();
        return put(key, OBJECT, reference(collection), end, time);
    }

    private void save(byte[] key) {
        if (!UndoLog.isRecording()) {
            return;
        }
        long address = find(key);
        if (address == NONE) {
            UndoLog.onRollback(() -> remove(key));
            return;
        }
        long end = end(address);
        int time = touched(address);
        Object value = isObject(address) ? object(address) : text(address).copy();
        UndoLog.onRollback(() -> {
            remove(key);
            switch (value) {
                case Collection collection -> put(key, collection, end, time);
                case byte[] text -> put(key, text, end, time);
                case null, default -> throw new IllegalStateException("an entry had the value " + value);
            }
        });
    }

    /** Call it before this part of a string is changed in place. */
    public void saveText(byte[] key, int from, int to) {
        if (UndoLog.isRecording()) {
            Text text = text(find(key));
            byte[] old = Arrays.copyOfRange(text.array, text.offset + from, text.offset + to);
            UndoLog.onRollback(() -> {
                Text now = text(find(key));
                System.arraycopy(old, 0, now.array, now.offset + from, old.length);
            });
        }
    }

    /** To be told when a collection has changed. */
    public void changed(Collection collection) {
        objectBytes += collection.report();
    }

    private byte[] reference(Object object) {
        Integer free = freeObjects.poll();
        int number = free == null ? objects.size() : free;
        if (free == null) {
            objects.add(object);
        } else {
            objects.set(number, object);
        }
        byte[] reference = new byte[Integer.BYTES];
        INT.set(reference, 0, number);
        return reference;
    }

    private long put(byte[] key, byte kind, byte[] value, long end, int time) {
        clean();
        int hash = Hashing.hash(key);
        int number = hash >>> (Integer.SIZE - SEGMENT_BITS);
        int slot = slot(key, hash, segments[number]);
        int bytes = padded(key.length, value.length);
        long address;
        if (slot < 0) {
            address = reserve(bytes);
            index(hash, address);
            size++;
        } else {
            address = addressOf(segments[number][slot]);
            forget(address);
            if (entryBytes(address) != bytes) {
                release(address);
                address = reserve(bytes);
                segments[number][slot] = word(hash, address);
            }
        }
        byte[] slab = slab(address);
        int at = offset(address);
        INT.set(slab, at + TOUCHED, time);
        LONG.set(slab, at + END, end);
        INT.set(slab, at + VALUE_LENGTH, value.length);
        SHORT.set(slab, at + KEY_LENGTH, (short) key.length);
        slab[at + KIND] = kind;
        System.arraycopy(key, 0, slab, at + HEADER, key.length);
        System.arraycopy(value, 0, slab, at + HEADER + key.length, value.length);
        ending += end == NEVER ? 0 : 1;
        return address;
    }

    /** What belongs to an entry outside its slab. */
    private void forget(long address) {
        ending -= end(address) == NEVER ? 0 : 1;
        if (isObject(address)) {
            int number = objectNumber(address);
            Object object = objects.set(number, null);
            objectBytes -= object instanceof Collection collection ? collection.reset() : Sizes.of((byte[]) object);
            freeObjects.push(number);
        }
    }

    public boolean remove(byte[] key) {
        save(key);
        int hash = Hashing.hash(key);
        int number = hash >>> (Integer.SIZE - SEGMENT_BITS);
        long[] table = segments[number];
        int slot = slot(key, hash, table);
        if (slot < 0) {
            return false;
        }
        long address = addressOf(table[slot]);
        forget(address);
        release(address);
        free(number, table, slot);
        size--;
        clean();
        return true;
    }

    /** Any entry, or {@link #NONE} if there is none. Those behind others are likelier than the rest. */
    public long random(Randomness randomness) {
        if (size == 0) {
            return NONE;
        }
        int number = randomness.nextInt(segments.length);
        while (counts[number] == 0) {
            number = (number + 1) & (segments.length - 1);
        }
        long[] table = segments[number];
        int slot = randomness.nextInt(table.length);
        while (table[slot] == 0) {
            slot = (slot + 1) & (table.length - 1);
        }
        return addressOf(table[slot]);
    }

    /** Is told of the entries that a walk comes by. */
    @FunctionalInterface
    public interface Visitor {
        void visit(long address);
    }

    /** See {@link ByteMap#scan}. The visitor must not change anything. */
    public long scan(long cursor, int count, Visitor visitor) {
        int seen = 0;
        int number = (int) (cursor >>> (Integer.SIZE - SEGMENT_BITS));
        long within = cursor & (1L << (Integer.SIZE - SEGMENT_BITS)) - 1;
        for (; number < segments.length; number++) {
            long[] table = segments[number];
            if (table != null && counts[number] > 0) {
                int shift = Integer.SIZE - SEGMENT_BITS - homeBits(table);
                for (int home = (int) (within >>> shift); home < table.length; home++) {
                    if (seen >= count) {
                        return (long) number << (Integer.SIZE - SEGMENT_BITS) | (long) home << shift;
                    }
                    for (int slot = home; table[slot] != 0; slot = (slot + 1) & (table.length - 1)) {
                        if (home(hashOf(table[slot]), table) == home) {
                            visitor.visit(addressOf(table[slot]));
                            seen++;
                        }
                    }
                }
            }
            within = 0;
        }
        return 0;
    }
}
