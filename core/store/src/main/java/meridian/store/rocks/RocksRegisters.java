package meridian.store.rocks;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.paxos.AcceptorStorage;
import meridian.paxos.AcceptorStorage.Header;
import meridian.paxos.PaxosCodec;
import meridian.paxos.Register;

/** An acceptor's registers on the disk. For one thread. */
public final class RocksRegisters implements AcceptorStorage, AutoCloseable {
    private static final Bytes HEADER = Bytes.wrap(new byte[] {0});
    private static final KeyRange ROWS = KeyRange.prefix(Bytes.wrap(new byte[] {1}));

    private final LocalTable table;
    private final Map<Bytes, Optional<Register>> unsynced = new HashMap<>();
    private Header header;
    private boolean cleared;
    private boolean dirty;

    public static void create(Path parent, StorageConfig config, Disk disk) {
        LocalTable.create(parent.resolve("registers"), config, disk);
    }

    /** @throws DamagedData if it may have lost data */
    public RocksRegisters(Path parent, StorageConfig config, Disk disk) {
        table = new LocalTable(parent.resolve("registers"), config, disk);
        header = table.get(HEADER).map(PaxosCodec::header).orElse(Header.EMPTY);
    }

    private static Bytes row(Bytes key) {
        return new ByteWriter(1 + key.length())
                .raw(ROWS.start().array())
                .raw(key.array())
                .toBytes();
    }

    @Override
    public Header header() {
        return header;
    }

    @Override
    public void header(Header next) {
        header = next;
        dirty = true;
    }

    @Override
    public Optional<Register> get(Bytes key) {
        return cleared || unsynced.containsKey(key)
                ? unsynced.getOrDefault(key, Optional.empty())
                : table.get(row(key)).map(PaxosCodec::register);
    }

    @Override
    public void put(Bytes key, Register register) {
        unsynced.put(key, Optional.of(register));
        dirty = true;
    }

    @Override
    public void remove(Bytes key) {
        unsynced.put(key, Optional.empty());
        dirty = true;
    }

    @Override
    public void clear() {
        unsynced.clear();
        cleared = true;
        dirty = true;
    }

    @Override
    public SortedMap<Bytes, Register> scan(KeyRange range, int limit) {
        sync();
        SortedMap<Bytes, Register> found = new TreeMap<>();
        table.scan(
                new KeyRange(row(range.start()), range.hasEnd() ? row(range.end()) : ROWS.end()),
                limit,
                (row, in) -> found.put(
                        Bytes.wrap(Arrays.copyOfRange(row.array(), 1, row.length())), PaxosCodec.register(in)));
        return found;
    }

    @Override
    public void sync() {
        if (!dirty) {
            return;
        }
        Map<Bytes, Bytes> rows = new HashMap<>();
        rows.put(HEADER, PaxosCodec.write(new ByteWriter(1 << 6), header).toBytes());
        unsynced.forEach((key, register) -> rows.put(
                row(key),
                register.map(each ->
                                PaxosCodec.write(new ByteWriter(1 << 9), each).toBytes())
                        .orElse(Bytes.EMPTY)));
        table.write(cleared ? List.of(ROWS) : List.of(), rows);
        unsynced.clear();
        cleared = false;
        dirty = false;
    }

    /** See {@link LocalTable#seal}. */
    public void seal() {
        table.seal();
    }

    @Override
    public void close() {
        table.close();
    }
}
