package meridian.node;

import meridian.server.Metrics;
import meridian.store.Store;

/** Prometheus metrics for the store's load: queue lengths and latencies. */
final class LoadMetrics {
    private LoadMetrics() {}

    static void bind(Metrics metrics, Store store) {
        Store.Load load = store.load();
        metrics.durations(
                "meridian_raft_fsync_seconds",
                "Latency of syncing new log entries to disk",
                load.log().fsyncs());
        metrics.durations(
                "meridian_raft_batch_seconds",
                "Latency of a write batch from this node through the leader, a majority's disks and the store",
                load.log().batches());
        metrics.durations(
                "meridian_store_apply_seconds",
                "Latency of applying a log entry to the store",
                load.log().applies());
        metrics.durations(
                "meridian_store_persist_seconds",
                "Latency of flushing the store's state to disk, after which the log can be truncated",
                load.log().persists());
        metrics.observe(store::load)
                .gauge(
                        "meridian.raft.commands.waiting",
                        "Writes queued and not yet sent to the leader",
                        now -> now.log().waiting())
                .gauge("meridian.store.writes.pending", "Pending writes of this node's clients", Store.Load::pending)
                .gauge(
                        "meridian.store.writes.pending.limit",
                        "Limit of pending writes; more are refused",
                        Store.Load::pendingMax)
                .counter(
                        "meridian.store.writes.failed",
                        "Abandoned writes, mostly because there was no leader or too many were pending",
                        Store.Load::failed)
                .gauge(
                        "meridian.store.leases",
                        "Leases whose expiry this node tracks; 0 unless it is the leader",
                        Store.Load::leases)
                .gauge(
                        "meridian.store.watchers",
                        "Watches of this node's clients",
                        now -> now.watches().watchers())
                .counter(
                        "meridian.store.watchers.fell.behind",
                        "Times a watcher fell behind and had to catch up from disk",
                        now -> now.watches().fellBehind())
                .gauge(
                        "meridian.store.watch.queued.bytes",
                        "Buffered watch events not yet consumed by clients",
                        now -> now.watches().queuedBytes());
    }
}
