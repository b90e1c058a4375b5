package meridian.store.apply;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.KeyRange;
import meridian.store.apply.ShardState.Claim;
import meridian.store.apply.ShardState.Decision;
import meridian.store.apply.ShardState.Lock;
import meridian.store.log.Footprint;
import meridian.store.log.Part;
import meridian.store.log.ResultCodec;
import meridian.store.log.ShardCodec;
import meridian.store.log.TransactionCodec;
import meridian.store.log.TransactionId;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;

/** A {@link ShardState} while an entry changes it, and its rows in {@link ColumnFamily#META}. */
public final class ShardOverlay {
    private static final byte[] HEAD = {'h'};
    private static final ResultCodec.Of<Optional<KeyRange>> RANGE =
            new ResultCodec.Of<>(TransactionCodec::writeRange, TransactionCodec::readRange).optional();
    private static final ResultCodec.Of<TransactionId> ID =
            new ResultCodec.Of<>((out, id) -> id.write(out), TransactionId::read);

    private static final Format<TransactionId, Lock> LOCKS = new Format<>(
            'l',
            ID,
            new ResultCodec.Of<>(
                    (out, lock) -> lock.part()
                            .write(out)
                            .u64(lock.age())
                            .varint(lock.revision())
                            .varint(lock.reservedBytes()),
                    in -> {
                        Part part = Part.read(in);
                        return new Lock(in.u64(), in.varint(), in.varint(), part, part.footprint());
                    }));

    private static final Format<Long, Claim> CLAIMS = new Format<>(
            'm',
            ResultCodec.NUMBER,
            new ResultCodec.Of<>(
                    (out, claim) -> claim.keys().write(out.varint(claim.renewed())),
                    in -> new Claim(in.varint(), Footprint.read(in))));

    private static final Format<TransactionId, Decision> DECISIONS = new Format<>(
            'd',
            ID,
            new ResultCodec.Of<>(
                    (out, decision) -> ShardCodec.COMMIT
                            .write(out, decision.commit())
                            .list(decision.participants(), group -> out.varint(group)),
                    in -> new Decision(ShardCodec.COMMIT.read(in), in.list(in::number))));

    final Table<TransactionId, Lock> locks;
    final Table<Long, Claim> claims;
    final Table<TransactionId, Decision> decisions;

    private final BatchBuilder batch;
    private Optional<KeyRange> range;
    private boolean sealed;
    private long fence;

    public ShardOverlay(ShardState before, BatchBuilder batch) {
        this.batch = batch;
        this.range = before.range();
        this.sealed = before.sealed();
        this.fence = before.fence();
        this.locks = new Table<>(LOCKS, before.locks());
        this.claims = new Table<>(CLAIMS, before.claims());
        this.decisions = new Table<>(DECISIONS, before.decisions());
    }

    public static ShardState read(Stored stored) {
        Optional<ByteReader> head = stored.row(ColumnFamily.META, HEAD).map(ByteReader::new);
        return new ShardState(
                head.flatMap(RANGE::read),
                head.map(ByteReader::bool).orElse(false),
                head.map(ByteReader::varint).orElse(0L),
                LOCKS.read(stored),
                CLAIMS.read(stored),
                DECISIONS.read(stored));
    }

    public ShardState now() {
        return new ShardState(range, sealed, fence, locks.rows, claims.rows, decisions.rows);
    }

    boolean isSealed() {
        return sealed;
    }

    void seal() {
        sealed = true;
        claims.clear();
        writeHead();
    }

    void raiseFence(long time) {
        fence = Math.max(fence, time);
        writeHead();
    }

    /** For the first state of a new group. */
    public void reset(Optional<KeyRange> keys) {
        range = keys;
        sealed = false;
        fence = 0;
        List.of(locks, claims, decisions).forEach(Table::clear);
        writeHead();
    }

    private void writeHead() {
        batch.put(
                ColumnFamily.META,
                HEAD,
                RANGE.write(new ByteWriter(64), range)
                        .bool(sealed)
                        .varint(fence)
                        .toArray());
    }

    private record Format<K, V>(char prefix, ResultCodec.Of<K> key, ResultCodec.Of<V> value) {
        byte[] rowKey(K of) {
            return key.write(new ByteWriter(32).u8(prefix), of).toArray();
        }

        SortedMap<K, V> read(Stored stored) {
            SortedMap<K, V> rows = new TreeMap<>();
            try (Scan scan =
                    stored.scan(ColumnFamily.META, new byte[] {(byte) prefix}, new byte[] {(byte) (prefix + 1)})) {
                for (; scan.isValid(); scan.next()) {
                    rows.put(
                            key.read(new ByteReader(scan.key(), 1, scan.key().length)),
                            value.read(new ByteReader(scan.value())));
                }
            }
            return rows;
        }
    }

    /** Copies its rows at the first change, since views share the original. */
    final class Table<K, V> {
        private final Format<K, V> format;
        private SortedMap<K, V> rows;
        private boolean copied;

        private Table(Format<K, V> format, SortedMap<K, V> rows) {
            this.format = format;
            this.rows = rows;
        }

        void put(K key, V value) {
            writable().put(key, value);
            batch.put(
                    ColumnFamily.META,
                    format.rowKey(key),
                    format.value.write(new ByteWriter(256), value).toArray());
        }

        Optional<V> remove(K key) {
            if (!rows.containsKey(key)) {
                return Optional.empty();
            }
            batch.delete(ColumnFamily.META, format.rowKey(key));
            return Optional.ofNullable(writable().remove(key));
        }

        private void clear() {
            List.copyOf(rows.keySet()).forEach(this::remove);
        }

        private SortedMap<K, V> writable() {
            if (!copied) {
                rows = new TreeMap<>(rows);
                copied = true;
            }
            return rows;
        }
    }
}
