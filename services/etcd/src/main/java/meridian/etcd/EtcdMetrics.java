package meridian.etcd;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.base.Ticker;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.server.Metrics;
import meridian.store.Store;

/**
 * Counts client calls by method and outcome, and measures the latency of unary calls. Metrics that etcd's dashboards,
 * alerts and tools use have etcd's names.
 */
final class EtcdMetrics implements RequestObserver {
    private static final Path PROCESS = Path.of("/proc/self/status");
    private static final String RESIDENT = "VmRSS:";
    private static final int KIBIBYTE = 1024;

    private final Metrics metrics;
    private final Ticker ticker;
    private final Disk disk;
    private final Map<String, MethodMetrics> methods = new ConcurrentHashMap<>();

    EtcdMetrics(Metrics metrics, Store store, Environment ports) {
        this.metrics = metrics;
        this.ticker = ports.ticker();
        this.disk = ports.disk();
        metrics.observe(store::status)
                .gauge(
                        "etcd.server.has.leader",
                        "1 while this node knows the leader",
                        now -> now.group().leader().isPresent() ? 1 : 0)
                .gauge(
                        "etcd.server.is.leader",
                        "1 while this node is the leader",
                        now -> now.group().role() == Role.LEADER ? 1 : 0)
                .gauge(
                        "etcd.server.is.learner",
                        "1 while this node is a learner",
                        now -> now.group().role() == Role.LEARNER ? 1 : 0)
                .gauge("etcd.mvcc.db.total.size.in.bytes", "Size of the store's files", Store.StoreStatus::sizeOnDisk)
                .gauge(
                        "etcd.mvcc.db.total.size.in.use.in.bytes",
                        "Size of the store's files, excluding space that defragmentation would free",
                        Store.StoreStatus::sizeInUse)
                .gauge(
                        "etcd.server.quota.backend.bytes",
                        "The size at which writes are refused",
                        Store.StoreStatus::quota)
                .counter(
                        "etcd.server.leader.changes.seen",
                        "Number of elections",
                        now -> now.group().term())
                .counter(
                        "etcd.server.proposals.committed",
                        "The last log entry known to be committed",
                        now -> now.group().committed())
                .counter(
                        "etcd.server.proposals.applied",
                        "The last log entry applied to the store",
                        now -> now.group().applied().index());
        metrics.observe(store::load)
                .gauge("etcd.server.proposals.pending", "Pending writes of this node's clients", Store.Load::pending)
                .counter(
                        "etcd.server.proposals.failed",
                        "Abandoned writes, mostly because there was no leader or too many were pending",
                        Store.Load::failed);
        Replicator.Load log = store.load().log();
        metrics.durations(
                "etcd_disk_wal_fsync_duration_seconds", "Latency of syncing new log entries to disk", log.fsyncs());
        metrics.durations(
                "etcd_disk_backend_commit_duration_seconds",
                "Latency of flushing the store's state to disk",
                log.persists());
        MeterRegistry registry = metrics.registry();
        Gauge.builder("process.resident.memory.bytes", this, EtcdMetrics::residentBytes)
                .description("Resident memory of the process; NaN if the system does not report it")
                .strongReference(true)
                .register(registry);
    }

    private double residentBytes() {
        return disk.exists(PROCESS)
                ? new String(disk.read(PROCESS), StandardCharsets.US_ASCII)
                        .lines()
                        .filter(line -> line.startsWith(RESIDENT))
                        .mapToDouble(line -> Double.parseDouble(line.replaceAll("\\D", "")) * KIBIBYTE)
                        .findFirst()
                        .orElse(Double.NaN)
                : Double.NaN;
    }

    @Override
    public String metrics() {
        return metrics.recent();
    }

    @Override
    public Call began(String name) {
        long begin = ticker.nanos();
        MethodMetrics method = methods.computeIfAbsent(name, each -> MethodMetrics.of(each, metrics.registry()));
        method.started().increment();
        return code -> method.ended(code, ticker.nanos() - begin);
    }
}
