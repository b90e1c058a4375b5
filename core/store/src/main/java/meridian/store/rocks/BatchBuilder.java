package meridian.store.rocks;

import java.util.Arrays;
import meridian.base.Bytes;
import meridian.base.Encryption;

/**
 * Builds a RocksDB write batch in Java memory, so that an entry with thousands of rows crosses into native code once
 * instead of once per row. The format is that of RocksDB's write-ahead log (db/write_batch.cc) and as stable as that.
 */
public final class BatchBuilder {
    private static final int HEADER_LENGTH = 12;
    private static final int COUNT_OFFSET = 8;
    private static final byte DELETION = 0x4;
    private static final byte VALUE = 0x5;
    private static final byte RANGE_DELETION = 0xe;
    private static final byte[] NOTHING = {};

    private final int[] familyIds;
    private final Encryption encryption;
    private byte[] array;
    private int length = HEADER_LENGTH;
    private int count;

    /** @param familyIds RocksDB's number of each family, by its place in {@link ColumnFamily} */
    BatchBuilder(int[] familyIds, Encryption encryption, int capacity) {
        this.encryption = encryption;
        this.familyIds = familyIds;
        this.array = new byte[Math.max(capacity, HEADER_LENGTH)];
    }

    public void put(ColumnFamily family, byte[] key, byte[] value) {
        put(family, key, value, NOTHING);
    }

    /** Puts a row whose value comes in two parts, which saves copying a user's value once more. */
    public void put(ColumnFamily family, byte[] key, byte[] head, byte[] tail) {
        if (family.encryption(encryption).isEnabled()) {
            append(
                    family,
                    key,
                    encryption.encrypt(Bytes.wrap(head).concat(Bytes.wrap(tail)).array(), key),
                    NOTHING);
        } else {
            append(family, key, head, tail);
        }
    }

    private void append(ColumnFamily family, byte[] key, byte[] head, byte[] tail) {
        begin(VALUE, family, key.length + head.length + tail.length);
        string(key, NOTHING);
        string(head, tail);
    }

    public void delete(ColumnFamily family, byte[] key) {
        begin(DELETION, family, key.length);
        string(key, NOTHING);
    }

    /** Deletes all rows from {@code from} up to but not including {@code to}. */
    public void deleteRange(ColumnFamily family, byte[] from, byte[] to) {
        begin(RANGE_DELETION, family, from.length + to.length);
        string(from, NOTHING);
        string(to, NOTHING);
    }

    /** Returns the size of the rows in bytes. */
    public int length() {
        return length;
    }

    /** Removes all rows and releases their memory. */
    public void clear() {
        array = new byte[HEADER_LENGTH];
        length = HEADER_LENGTH;
        count = 0;
    }

    byte[] toArray() {
        for (int i = 0; i < Integer.BYTES; i++) {
            array[COUNT_OFFSET + i] = (byte) (count >>> (8 * i));
        }
        return Arrays.copyOf(array, length);
    }

    private void begin(byte tag, ColumnFamily family, int payload) {
        int most = payload + 1 + 3 * 5;
        if (array.length - length < most) {
            array = Arrays.copyOf(array, Math.max(array.length * 2, length + most));
        }
        array[length++] = tag;
        varint(familyIds[place(family)]);
        count++;
    }

    @SuppressWarnings("EnumOrdinal") // an index into an array that lives as long as this process
    static int place(ColumnFamily family) {
        return family.ordinal();
    }

    private void string(byte[] head, byte[] tail) {
        varint(head.length + tail.length);
        System.arraycopy(head, 0, array, length, head.length);
        length += head.length;
        System.arraycopy(tail, 0, array, length, tail.length);
        length += tail.length;
    }

    private void varint(int value) {
        int rest = value;
        while ((rest & ~0x7f) != 0) {
            array[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[length++] = (byte) rest;
    }
}
