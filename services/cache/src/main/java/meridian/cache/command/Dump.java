package meridian.cache.command;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;
import meridian.base.ByteReader;
import meridian.cache.data.Keyspace;
import meridian.cache.data.ValueCodec;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Database;
import meridian.cache.rdb.RedisDump;

/** The DUMP and RESTORE format: a value with a format marker and a checksum. RESTORE also reads that of Redis. */
public final class Dump {
    private static final byte MARK = (byte) 0xE1;
    private static final int OVERHEAD = 5;

    private Dump() {}

    static byte[] write(Keyspace keys, long address) {
        return of(ValueCodec.write(keys, address));
    }

    /** @param packed as {@link ValueCodec} writes it */
    public static byte[] of(byte[] packed) {
        return ByteBuffer.allocate(packed.length + OVERHEAD)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(packed)
                .put(MARK)
                .putInt(sum(packed))
                .array();
    }

    private static int sum(byte[] packed) {
        CRC32C sum = new CRC32C();
        sum.update(packed);
        return (int) sum.getValue();
    }

    static void read(byte[] dump, Database database, byte[] key, long end) {
        int length = dump.length - OVERHEAD;
        byte[] packed = length < 1 ? new byte[0] : Arrays.copyOf(dump, length);
        boolean whole = length >= 1
                && dump[length] == MARK
                && ByteBuffer.wrap(dump).order(ByteOrder.LITTLE_ENDIAN).getInt(length + 1) == sum(packed);
        if (!whole && !RedisDump.hasValidChecksum(dump)) {
            throw new CommandError("ERR DUMP payload version or checksum are wrong");
        }
        try {
            if (whole) {
                database.unpack(key, packed, end);
            } else {
                RedisDump.read(dump, database.target(key, end));
            }
        } catch (ByteReader.Malformed e) {
            throw new CommandError("ERR Bad data format" + (whole ? "" : ": " + e.getMessage()));
        }
    }
}
