package meridian.store.state;

import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.KeyRange;
import meridian.store.KeyValue;
import meridian.store.apply.State;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;
import meridian.store.rocks.ValueReader;
import meridian.store.rocks.Version;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checksum of a replica's state, which is the same on all correct replicas at one log index. It covers the keys and their history, leases,
 * users, roles and the catalogue. It leaves out the rows that each replica removes at its own pace: compacted versions, and the keys that a
 * shard has inherited but does not own.
 *
 * @param value empty if the state cannot be read
 * @param bytes the amount that was charged to the rate
 */
public record StateChecksum(String value, long bytes) {
    private static final Logger LOG = LoggerFactory.getLogger(StateChecksum.class);

    /** Reading a row takes about as long as hashing this many bytes. */
    private static final int ROW_BYTES = 256;

    private static final Duration PAUSE = Duration.ofMillis(20);

    /** @throws CancellationException if the thread is interrupted */
    static StateChecksum of(Stored stored, State state, KeyRange keys, long bytesPerSecond) {
        Hasher hasher =
                new Hasher(stored, bytesPerSecond / Duration.ofSeconds(1).dividedBy(PAUSE));
        try (ValueReader values = new ValueReader(stored)) {
            hasher.add(new ByteWriter(ROW_BYTES)
                    .varint(state.revision())
                    .varint(state.compacted())
                    .varint(state.catalogue().version()));
            state.catalogue()
                    .rows()
                    .forEach((key, row) ->
                            hasher.add(new ByteWriter(ROW_BYTES).bytes(key).bytes(row)));
            for (ColumnFamily family : List.of(ColumnFamily.ACCESS, ColumnFamily.LEASES)) {
                hasher.forEachRow(
                        family,
                        (key, row) ->
                                hasher.add(new ByteWriter(ROW_BYTES).bytes(key).bytes(row)));
            }
            hasher.forEachRow(ColumnFamily.LATEST, (key, row) -> {
                if (keys.contains(Bytes.wrap(key))) {
                    hasher.add(key, row, values.whole(Rows.latest(Bytes.wrap(key), row)));
                }
            });
            hasher.forEachRow(ColumnFamily.HISTORY, (key, row) -> {
                Version.Ended ended = Rows.history(Rows.historyUserKey(key), Rows.historyRevision(key), row);
                if (ended.superseded() > state.compacted()
                        && keys.contains(ended.version().keyValue().key())) {
                    hasher.add(key, row, values.whole(ended.version()));
                }
            });
            return new StateChecksum(HexFormat.of().formatHex(hasher.digest.digest()), hasher.bytes);
        } catch (CancellationException e) {
            throw e;
        } catch (RuntimeException e) {
            LOG.error("Failed to read the state at index {}", state.applied().index(), e);
            return new StateChecksum("", hasher.bytes);
        }
    }

    private static final class Hasher {
        private final MessageDigest digest = Hashes.sha256();
        private final Stored stored;
        private final long bytesPerPause;
        private long bytes;
        private long pauses;

        Hasher(Stored stored, long bytesPerPause) {
            this.stored = stored;
            this.bytesPerPause = Math.max(1, bytesPerPause);
        }

        void forEachRow(ColumnFamily family, BiConsumer<byte[], byte[]> action) {
            try (Scan scan = stored.sweep(family)) {
                for (; scan.isValid(); scan.next()) {
                    action.accept(scan.key(), scan.value());
                    charge(ROW_BYTES);
                }
            }
        }

        void add(byte[] key, byte[] row, KeyValue whole) {
            add(new ByteWriter(ROW_BYTES + whole.value().length())
                    .bytes(key)
                    .bytes(row)
                    .bytes(whole.key())
                    .bytes(whole.value())
                    .varint(whole.createRevision())
                    .varint(whole.version())
                    .varint(whole.lease()));
        }

        void add(ByteWriter content) {
            digest.update(content.toArray());
            charge(content.length());
        }

        private void charge(long more) {
            bytes += more;
            for (; pauses < bytes / bytesPerPause; pauses++) {
                LockSupport.parkNanos(PAUSE.toNanos());
                if (Thread.currentThread().isInterrupted()) {
                    throw new CancellationException();
                }
            }
        }
    }
}
