package meridian.store.apply;

import java.nio.file.Path;
import java.util.List;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Encryption;
import meridian.raft.Position;
import meridian.raft.UnstartedMember;
import meridian.store.Store;
import meridian.store.log.FeatureLevel;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Database;
import meridian.store.rocks.Stored;
import meridian.store.rocks.Version;

/**
 * Counters of the replicated state, in one row that is written with every entry.
 *
 * @param compacted reads below it are refused
 * @param keys the number of keys
 * @param written the size of all versions ever written
 * @param dead the size of all versions ever overwritten or deleted
 * @param reclaimed the part of {@code dead} that compactions freed
 * @param lastSession the id of the last opened session: later ids must be greater
 * @param quotaNode the node the quota comes from; empty while there is none
 * @param featureLevel see {@link FeatureLevel}
 * @param catalogue has rows of its own
 */
public record State(
        Position applied,
        long revision,
        long compacted,
        long keys,
        long written,
        long dead,
        long reclaimed,
        long lastSession,
        long quota,
        String quotaNode,
        List<Store.Alarm> alarms,
        List<UnstartedMember> unstarted,
        int featureLevel,
        CatalogueRows catalogue) {
    /** Before the first entry. */
    public static final State EMPTY = new State(
            Position.START, 1, 0, 0, 0, 0, 0, 0, 0, "", List.of(), List.of(), FeatureLevel.UNSET, CatalogueRows.EMPTY);

    private static final byte[] KEY = {'s'};

    private static final int VERSION = 2;
    /** Approximate per-version overhead besides key and value. */
    private static final long OVERHEAD_BYTES = 64;

    public State {
        alarms = List.copyOf(alarms);
        unstarted = List.copyOf(unstarted);
    }

    public static long sizeOf(Version version) {
        return version.bytes() + OVERHEAD_BYTES;
    }

    public static long sizeOf(Bytes key, Bytes value) {
        return key.length() + (long) value.length() + OVERHEAD_BYTES;
    }

    /** The size of all versions that can be read at some revision. */
    public long size() {
        return written - reclaimed;
    }

    public State at(Position position) {
        return with(position, catalogue);
    }

    private State with(Position position, CatalogueRows rows) {
        return new State(
                position,
                revision,
                compacted,
                keys,
                written,
                dead,
                reclaimed,
                lastSession,
                quota,
                quotaNode,
                alarms,
                unstarted,
                featureLevel,
                rows);
    }

    public static State read(Stored stored) {

        return stored.row(ColumnFamily.META, KEY)
                .map(State::decode)
                .map(state -> state.with(state.applied, CatalogueRows.read(stored)))
                .orElse(EMPTY);
    }

    /** Reads the state from a database that is not open. */
    public static State peek(Path folder, Encryption encryption) {
        return Database.peek(folder, KEY, encryption).map(State::decode).orElse(EMPTY);
    }

    public void write(BatchBuilder batch, State before) {
        catalogue.write(batch, before.catalogue);
        batch.put(ColumnFamily.META, KEY, encode());
    }

    byte[] encode() {
        ByteWriter writer = new ByteWriter(96)
                .u8(VERSION)
                .varint(applied.term())
                .varint(applied.index())
                .varint(revision)
                .varint(compacted)
                .varint(keys)
                .varint(written)
                .varint(dead)
                .varint(reclaimed)
                .varint(lastSession)
                .varint(quota)
                .text(quotaNode)
                .varint(alarms.size());
        alarms.forEach(alarm -> StoreCodec.writeAlarm(writer, alarm));
        ResultCodec.writeUnstarted(writer, unstarted);
        writer.varint(featureLevel);
        return writer.toArray();
    }

    /** Returns the state without its catalogue. */
    static State decode(byte[] row) {
        ByteReader reader = new ByteReader(row);
        int version = reader.u8();
        if (version != VERSION) {
            throw new ByteReader.Malformed("a state of format " + version + " where " + VERSION + " is known");
        }
        return new State(
                new Position(reader.varint(), reader.varint()),
                reader.varint(),
                reader.varint(),
                reader.varint(),
                reader.varint(),
                reader.varint(),
                reader.varint(),
                reader.varint(),
                reader.varint(),
                reader.text(),
                reader.list(() -> StoreCodec.readAlarm(reader)),
                ResultCodec.readUnstarted(reader),
                reader.number(),
                CatalogueRows.EMPTY);
    }
}
