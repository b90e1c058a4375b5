package meridian.node;

import meridian.server.Metrics;
import meridian.store.Store;

/** What Prometheus is told about the work of the store: how much waits, and how long things take. */
final class LoadMetrics {
    private LoadMetrics() {}

    static void bind(Metrics metrics, Store store) {
        Store.Load load = store.load();
        metrics.durations(
                "meridian_raft_fsync_seconds",
                "How long the disk took to have new entries of the log for certain",
                load.log().fsyncs());
        metrics.durations(
                "meridian_raft_batch_seconds",
                "How long a batch of writes took from this node through the leader, onto the disks of a majority and into"
                        + " the store",
                load.log().batches());
        metrics.durations(
                "meridian_store_apply_seconds",
                "How long the store took for an entry of the log",
                load.log().applies());
        metrics.durations(
                "meridian_store_persist_seconds",
                "How long the disk took for the store's newest state, after which its part of the log can go",
                load.log().persists());
        metrics.observe(store::load)
                .gauge(
                        "meridian.raft.commands.waiting",
                        "Writes that are not on their way to the leader yet",
                        now -> now.log().waiting())
                .gauge(
                        "meridian.store.writes.pending",
                        "Writes of this node's clients that have no outcome yet",
                        Store.Load::pending)
                .gauge(
                        "meridian.store.writes.pending.limit",
                        "So many writes without outcome there can be; more are refused",
                        Store.Load::pendingMax)
                .counter(
                        "meridian.store.writes.failed",
                        "Writes that were given up, mostly because nobody led or too many waited",
                        Store.Load::failed)
                .gauge(
                        "meridian.store.leases",
                        "Leases that this node watches over; 0 unless it leads",
                        Store.Load::leases)
                .gauge(
                        "meridian.store.watchers",
                        "Watches of this node's clients",
                        now -> now.watches().watchers())
                .counter(
                        "meridian.store.watchers.fell.behind",
                        "How often a client was slower than the changes it watches, so that they are read from the disk for it",
                        now -> now.watches().fellBehind())
                .gauge(
                        "meridian.store.watch.queued.bytes",
                        "Changes in memory that clients have not taken yet",
                        now -> now.watches().queuedBytes());
    }
}
