package meridian.cache.persistence;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;

/**
 * The unit of replication, of snapshots and of the append-only file. In a persistent shard it never ends within a script or transaction.
 *
 * @param partial whether more entries of a snapshot follow
 * @param entries encoded {@link Entry} records, which are applied before the commands
 */
public record Batch(Position position, boolean partial, Bytes entries, Bytes commands) {
    private static final int OVERHEAD = 128;

    public static void writeCommand(ByteWriter out, Database database, long now, byte[][] args) {
        out.varint(database.number()).varint(now).varint(args.length);
        for (byte[] word : args) {
            out.bytes(word);
        }
    }

    public void applyTo(Cache cache) {
        Entry.readAll(entries.array()).forEach(entry -> entry.applyTo(cache));
        ByteReader in = new ByteReader(commands.array());
        while (in.hasMore()) {
            Database database = cache.database(in.number());
            long now = in.varint();
            byte[][] args = new byte[in.count()][];
            for (int i = 0; i < args.length; i++) {
                args[i] = in.byteArray();
            }
            cache.repeat(database, now, args);
        }
    }

    /** Its approximate size in memory. */
    public int bytes() {
        return OVERHEAD + entries.length() + commands.length();
    }

    byte[] encode() {
        return write(new ByteWriter(bytes())).toArray();
    }

    public ByteWriter write(ByteWriter out) {
        return position.write(out).bool(partial).bytes(entries).bytes(commands);
    }

    static Batch decode(byte[] record) {
        return read(new ByteReader(record));
    }

    public static Batch read(ByteReader in) {
        return new Batch(Position.read(in), in.bool(), in.bytes(), in.bytes());
    }
}
