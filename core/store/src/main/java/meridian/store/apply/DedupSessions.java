package meridian.store.apply;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;

/**
 * Deduplication sessions and their results, so that a duplicate request is applied once. They are kept in memory, and
 * in RocksDB in the same batches as the requests' changes: one row per session, and one per entry with the results of
 * its commands.
 */
public final class DedupSessions {
    private static final int SESSION = 1;
    private static final int RESULTS = 2;
    private static final int BEHIND = 3;

    private final Map<Long, DedupSession> byId = new HashMap<>();

    private DedupSessions() {}

    public static DedupSessions read(Stored stored) {
        DedupSessions sessions = new DedupSessions();
        try (Scan scan = stored.scan(ColumnFamily.SESSIONS, new byte[] {SESSION}, new byte[] {RESULTS})) {
            for (; scan.isValid(); scan.next()) {
                sessions.add(DedupSession.decode(number(scan.key()), scan.value()));
            }
        }
        try (Scan scan = stored.scan(ColumnFamily.SESSIONS, new byte[] {RESULTS}, new byte[] {BEHIND})) {
            for (; scan.isValid(); scan.next()) {
                sessions.readResults(new DedupSession.Row(number(scan.key())), new ByteReader(scan.value()));
            }
        }
        return sessions;
    }

    private void readResults(DedupSession.Row row, ByteReader reader) {
        while (reader.hasMore()) {
            Optional<DedupSession> session = get(reader.varint());
            long number = reader.varint();
            byte[] result = reader.byteArray();
            session.filter(found -> !found.hasSettled(number))
                    .ifPresent(found -> found.keep(number, Bytes.wrap(result), row));
        }
    }

    Optional<DedupSession> get(long id) {
        return Optional.ofNullable(byId.get(id));
    }

    Collection<DedupSession> all() {
        return byId.values();
    }

    void add(DedupSession session) {
        byId.put(session.id(), session);
    }

    void remove(DedupSession session) {
        byId.remove(session.id());
    }

    static byte[] sessionKey(long id) {
        return key(SESSION, id);
    }

    static byte[] resultsKey(long index) {
        return key(RESULTS, index);
    }

    private static byte[] key(int kind, long number) {
        return new ByteWriter(1 + Long.BYTES).u8(kind).u64(number).toArray();
    }

    private static long number(byte[] key) {
        return new ByteReader(key, 1, key.length).u64();
    }
}
