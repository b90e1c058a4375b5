package meridian.files.meta;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.base.Environment;
import meridian.base.NodeId;
import meridian.base.Timestamp;
import meridian.store.KeyValue;

/**
 * Fences uploads from garbage collection without a timeout. A blob is written within an epoch of its node, and gets its
 * row only while the epoch's row exists. So a blob of an ended epoch without a row is permanently garbage, and any node
 * may end any epoch: at worst an upload fails.
 */
public final class WriterEpochs {
    private static final Duration ABANDONED = Duration.ofDays(2);

    private final MetaStore meta;
    private final Bytes self;
    private final Environment ports;
    private final Map<Long, Integer> uploads = new HashMap<>();
    private long current;

    public WriterEpochs(MetaStore meta, NodeId self, Environment ports) {
        this.meta = meta;
        this.self = Bytes.utf8(self.name());
        this.ports = ports;
    }

    synchronized long enter() {
        if (!isLive(current)) {
            long next = ports.randomness().nextLong() | 1;
            meta.update(txn -> txn.put(Tables.epoch(next), self));
            meta.catchUp();
            current = next;
        }
        uploads.merge(current, 1, Integer::sum);
        return current;
    }

    synchronized void leave(long epoch) {
        uploads.merge(epoch, -1, Integer::sum);
        uploads.remove(epoch, 0);
    }

    public boolean isLive(long epoch) {
        return meta.get(Tables.epoch(epoch)).isPresent();
    }

    /** Ends this node's unused epochs, and those of nodes that are long gone. */
    public void rotate() {
        unused().forEach(key -> meta.update(txn -> txn.delete(key)));
    }

    private synchronized List<Bytes> unused() {
        current = 0;
        Set<Bytes> used = uploads.keySet().stream().map(Tables::epoch).collect(Collectors.toSet());
        long oldest = ports.clock().unixMillis() - ABANDONED.toMillis();
        return meta.all(Tables.EPOCHS)
                .filter(row -> row.value().equals(self)
                        ? !used.contains(row.key())
                        : new Timestamp(row.modRevision()).unixMillis() < oldest)
                .map(KeyValue::key)
                .toList();
    }
}
