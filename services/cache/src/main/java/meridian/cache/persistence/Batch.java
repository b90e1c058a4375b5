package meridian.cache.persistence;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;

/**
 * The atomic unit of the append-only file and of replication. It never ends within a script or transaction.
 *
 * @param partial whether more entries of a snapshot follow
 * @param entries of a snapshot; they precede the commands
 */
record Batch(Position position, boolean partial, Bytes entries, Bytes commands) {
    private static final int OVERHEAD = 128;

    static void writeCommand(ByteWriter out, Database database, long now, byte[][] args) {
        out.varint(database.number()).varint(now).varint(args.length);
        for (byte[] word : args) {
            out.bytes(word);
        }
    }

    void applyTo(Cache cache) {
        for (Entry entry : Entry.readAll(entries.array())) {
            cache.database(entry.database())
                    .unpack(entry.key().array(), entry.value().array(), entry.expiry());
        }
        ByteReader in = new ByteReader(commands.array());
        while (in.hasMore()) {
            cache.repeat(
                    cache.database(in.number()),
                    in.varint(),
                    in.list(in::byteArray).toArray(byte[][]::new));
        }
    }

    /** Its approximate size in memory. */
    int bytes() {
        return OVERHEAD + entries.length() + commands.length();
    }

    byte[] encode() {
        return position.write(new ByteWriter(bytes()))
                .bool(partial)
                .bytes(entries)
                .bytes(commands)
                .toArray();
    }

    static Batch decode(byte[] record) {
        ByteReader in = new ByteReader(record);
        return new Batch(Position.read(in), in.bool(), in.bytes(), in.bytes());
    }
}
