package meridian.cache.command;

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
        byte[] dump = Arrays.copyOf(packed, packed.length + OVERHEAD);
        dump[packed.length] = MARK;
        int sum = sum(packed);
        for (int i = 1; i < OVERHEAD; i++) {
            dump[packed.length + i] = (byte) (sum >>> ((i - 1) * Byte.SIZE));
        }
        return dump;
    }

    private static int sum(byte[] packed) {
        CRC32C sum = new CRC32C();
        sum.update(packed);
        return (int) sum.getValue();
    }

    static void read(byte[] dump, Database database, byte[] key, long end) {
        int length = dump.length - OVERHEAD;
        byte[] packed = length < 1 ? new byte[0] : Arrays.copyOf(dump, length);
        int sum = sum(packed);
        boolean whole = length >= 1 && dump[length] == MARK;
        for (int i = 1; whole && i < OVERHEAD; i++) {
            whole = dump[length + i] == (byte) (sum >>> ((i - 1) * Byte.SIZE));
        }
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
