package meridian.files.maintenance;

import meridian.base.NodeId;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.files.chunk.ChunkIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a disk that was reverted to an older copy. Its index is valid, but lacks the chunks that were announced in
 * the node's queue since, and nothing would announce them again. So the index counts how often the queue was drained,
 * and the system state has a copy of that count. Not thread-safe.
 */
final class DrainCount {
    private static final Logger LOG = LoggerFactory.getLogger(DrainCount.class);

    private final SystemState state;
    private final JsonRow<Long> row;

    /** The count in the system state, or -1 until it has been read. */
    private long published = -1;

    DrainCount(SystemState state, NodeId self) {
        this.state = state;
        this.row = new JsonRow<>(state, "drained/" + self.name(), Long.class);
    }

    /** Makes the next pass read all rows if the index is behind. Only the first call after a start has to check. */
    void beforePass(ChunkIndex index) {
        if (published >= 0) {
            return;
        }
        state.catchUp();
        long stored = row.get().orElse(0L);
        if (stored > index.drains()) {
            LOG.warn("The chunk index is new or was reverted; looking for the chunks that this node lacks");
            index.setSurveyed("");
            index.setDrains(stored);
        }
        published = stored;
    }

    void afterPass(ChunkIndex index) {
        long drains = index.drains();
        if (drains != published) {
            state.update(txn -> row.put(txn, drains));
            published = drains;
        }
    }
}
