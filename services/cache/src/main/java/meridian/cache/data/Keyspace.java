package meridian.cache.data;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;
import meridian.base.Randomness;
import org.jspecify.annotations.Nullable;

/**
 * Holds all keys and values of a database. Keys and short strings are packed into large slabs, to keep garbage
 * collection cheap. An entry's address is valid until the next change.
 *
 * <p>Entries are only appended. When an eighth of the memory is garbage, the emptiest slabs are compacted, a few
 * entries per change. The index is in hash order, as in {@link ByteMap}.
 */
public final class Keyspace {
    /** The null address. */
    public static final long NONE = -1;

    /** The expiry of keys that do not expire. */
    public static final long NEVER = 0;

    public static final int KEY_BYTES_MAX = 0xFFFF;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);

    /** A slab is small enough not to be a humongous object for the collector. */
    private static final int SLAB_BITS = 20;

    private static final int SLAB_BYTES = (1 << SLAB_BITS) - 64;

    // Entry layout: access time, expiry, kind, key and value lengths, key, value.
    private static final int TOUCHED = 0;
    private static final int END = 4;
    private static final int VALUE_LENGTH = 12;
    private static final int KEY_LENGTH = 16;
    private static final int KIND = 18;
    private static final int HEADER = 20;

    // A 0 follows the last entry of a slab.
    private static final byte TEXT = 1;
    /** The value is the number of an object. */
    private static final byte OBJECT = 2;
    /** Longer strings are objects, since moving them would be slow. */
    private static final int TEXT_BYTES_MAX = 32 << 10;

    private static final int CLEANED_AT_ONCE = 8;
    private static final int CACHE_LINE_BYTES = 64;
    private static final int PREFETCHED_BYTES = 3 * CACHE_LINE_BYTES;

    private final KeyIndex index = new KeyIndex(this::isKey);
    private final List<byte @Nullable []> slabs = new ArrayList<>();
    private final Deque<Integer> freeSlabs = new ArrayDeque<>();
    private final List<@Nullable Object> objects = new ArrayList<>();
    private final Deque<Integer> freeObjects = new ArrayDeque<>();
    final List<KeyspaceSnapshot> snapshots = new ArrayList<>();
    private int[] live = new int[4];
    private int current = -1;
    private int used = SLAB_BYTES;
    private int victim = -1;
    private int cleaned;
    private int size;
    private int ending;
    private long liveBytes;
    private long objectBytes;
    private int allocated;

    @SuppressWarnings(
            "unused") // Java has no prefetch instruction, and the compiler would remove reads without a result.
    private long prefetched;

    public int size() {
        return size;
    }

    /** Returns the number of keys with an expiry. */
    public int ending() {
        return ending;
    }

    /** Returns the allocated memory, including garbage. */
    public long bytes() {
        return (long) allocated * SLAB_BYTES + index.bytes() + objectBytes;
    }

    /** Returns the memory usage after compaction. */
    public long liveBytes() {
        return liveBytes + index.bytes() + objectBytes;
    }

    private boolean isKey(long address, byte[] key) {
        byte[] slab = slab(address);
        int at = offset(address);
        return keyLength(slab, at) == key.length
                && Arrays.equals(slab, at + HEADER, at + HEADER + key.length, key, 0, key.length);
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

    /** Allocates after the last entry. */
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

    /** Continues compacting the emptiest slab. */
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
            // The space after the last entry must be zero.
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
        int slot = index.slot(key, hash);
        if (slot >= 0 && index.address(hash, slot) == address) {
            long next = reserve(bytes);
            System.arraycopy(slab, offset(address), slab(next), offset(next), bytes);
            live[victim] -= bytes;
            liveBytes -= bytes;
            index.setAddress(hash, slot, next);
        }
    }

    // Public operations.

    public long find(byte[] key) {
        int hash = Hashing.hash(key);
        int slot = index.slot(key, hash);
        long address = slot < 0 ? NONE : index.address(hash, slot);
        for (int i = 0; i < snapshots.size(); i++) {
            snapshots.get(i).beforeAccess(key, address);
        }
        return address;
    }

    /**
     * Loads the index slots and the entries for the first argument of each command into the processor's cache; that is usually its key. A
     * lookup waits for memory several times in a row. Here the reads of each loop are independent, so they overlap.
     */
    public void prefetch(java.util.Collection<byte[][]> commands) {
        int[] hashes = new int[commands.size()];
        int count = 0;
        for (byte[][] args : commands) {
            if (args.length > 1 && args[1].length <= PREFETCHED_BYTES) {
                hashes[count++] = Hashing.hash(args[1]);
            }
        }
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += index.firstSlot(hashes[i]);
        }
        long[] addresses = new long[count];
        for (int i = 0; i < count; i++) {
            addresses[i] = index.likelyAddress(hashes[i]);
        }
        for (long address : addresses) {
            if (address != NONE) {
                byte[] slab = slab(address);
                int at = Math.min(offset(address), SLAB_BYTES - PREFETCHED_BYTES);
                for (int line = 0; line < PREFETCHED_BYTES; line += CACHE_LINE_BYTES) {
                    sum += slab[at + line];
                }
            }
        }
        prefetched = sum;
    }

    public byte[] key(long address) {
        byte[] slab = slab(address);
        int at = offset(address);
        return Arrays.copyOfRange(slab, at + HEADER, at + HEADER + keyLength(slab, at));
    }

    /** Returns the entry's expiry in Unix milliseconds, or {@link #NEVER}. */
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

    /** Returns the memory usage of the key and its value. */
    public long entryBytesWithValue(long address) {
        long outside = 0;
        if (isObject(address)) {
            outside = object(address) instanceof Collection collection
                    ? collection.bytes()
                    : text(address).length();
        }
        return entryBytes(address) + Long.BYTES + outside;
    }

    /** Returns its last access time, in the caller's units. */
    public int touched(long address) {
        return (int) INT.get(slab(address), offset(address) + TOUCHED);
    }

    public void touch(long address, int time) {
        INT.set(slab(address), offset(address) + TOUCHED, time);
    }

    private boolean isObject(long address) {
        return slab(address)[offset(address) + KIND] == OBJECT;
    }

    /** Returns the value if it is not a string. */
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

    /** Returns a view of a string value, valid until the next change. */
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

    /** Replaces any existing value. */
    public long put(byte[] key, byte[] text, long end, int time) {
        save(key);
        if (text.length <= TEXT_BYTES_MAX) {
            return put(key, TEXT, text, end, time);
        }
        objectBytes += Sizes.of(text);
        return put(key, OBJECT, reference(text), end, time);
    }

    /** Replaces any existing value. */
    public long put(byte[] key, Collection collection, long end, int time) {
        save(key);
        objectBytes += collection.report();
        return put(key, OBJECT, reference(collection), end, time);
    }

    private void save(byte[] key) {
        if (!snapshots.isEmpty()) {
            // They visit the entry before it changes.
            find(key);
        }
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

    /** Call it after a collection has changed. */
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
        int slot = index.slot(key, hash);
        int bytes = padded(key.length, value.length);
        long address;
        if (slot < 0) {
            address = reserve(bytes);
            index.insert(hash, address);
            size++;
        } else {
            address = index.address(hash, slot);
            forget(address);
            if (entryBytes(address) != bytes) {
                release(address);
                address = reserve(bytes);
                index.setAddress(hash, slot, address);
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

    /** Releases an entry's data outside its slab. */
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
        int slot = index.slot(key, hash);
        if (slot < 0) {
            return false;
        }
        long address = index.address(hash, slot);
        forget(address);
        release(address);
        index.remove(hash, slot);
        size--;
        clean();
        return true;
    }

    /** Returns a random entry, not uniformly chosen, or {@link #NONE} if there is none. */
    public long random(Randomness randomness) {
        return size == 0 ? NONE : index.random(randomness);
    }

    /** See {@link ByteMap#scan}. The visitor gets addresses, and must not change anything. */
    public long scan(long cursor, int count, LongConsumer visitor) {
        return index.scan(cursor, count, visitor);
    }
}
