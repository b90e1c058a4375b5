package meridian.backup;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import meridian.backup.repository.Manifest;
import meridian.backup.repository.Repository;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.NodeId;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.cluster.Rpc;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.raft.Failures;
import meridian.server.Refusal;
import meridian.spaces.SpaceBackup;

/**
 * Fetches the shards that a restored cluster places on this node. It continues after the cluster's restore was canceled, because a
 * shard cannot start without its data.
 */
public final class ShardRestore {
    /** This file in the data folder has a {@link RestoreSource} until the node has its shards. */
    public static final String FILE = "pending-shards.json";

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeContext node;
    private final Disk disk;
    private final Path file;
    private final Supplier<BackupConfig> config;
    private final Rpc<Boolean, Report> reports;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private volatile String error = "";

    private record Report(boolean done, String error) {}

    ShardRestore(NodeContext node, Supplier<BackupConfig> config) {
        this.node = node;
        this.disk = node.environment().disk();
        this.file = node.folder().resolve(FILE);
        this.config = config;
        this.reports = node.cluster()
                .rpc(
                        Rpc.Spec.of("backup-shards", Boolean.class, Report.class),
                        _ -> new Report(!disk.exists(file), error));
        if (disk.exists(file)) {
            Job job = node.jobs().every("shards", INTERVAL, this::fetch);
            done.thenRun(() -> job.setInterval(Jobs.UNTIL_TRIGGERED));
        }
    }

    private void fetch() {
        try {
            if (disk.exists(file) && RestoreRun.source(node, SpaceBackup.KIND).restoreOnNode(open())) {
                disk.delete(file);
                done.complete(true);
            }
            error = "";
        } catch (RuntimeException e) {
            error = Failures.message(e);
            throw e;
        }
    }

    private BackupSource.Sections open() {
        RestoreSource from = RestoreSource.JSON.decode().apply(disk.read(file));
        Repository repository = from.open(config.get().to(), disk);
        Manifest manifest = repository.manifest(repository.find(from.backup()));
        return new BackupSource.Sections() {
            @Override
            public Encryption encryption() {
                return repository.encryption();
            }

            @Override
            public Iterator<byte[]> read(String item, String section) {
                Manifest.Item found = manifest.item(SpaceBackup.KIND, item);
                return config.get().holding(found, repository, disk).records(found, section::equals, _ -> {
                    Refusal.unless(!Thread.currentThread().isInterrupted(), UNAVAILABLE, "The node is stopping.");
                    Refusal.unless(
                            node.diskAlarm().reserve().available() > 0,
                            REFUSED,
                            "Its disk is full, except for node.disk-reserve.");
                });
            }
        };
    }

    /** Waits until all nodes that respond have their shards. Throws if the last attempt of one has failed. */
    void awaitAll(Meter meter) {
        meter.begin("shards");
        while (true) {
            meter.requireWanted();
            Map<NodeId, Report> all = reports.callAll(true, TIMEOUT).join();
            all.forEach((member, report) -> Refusal.unless(
                    report.error.isEmpty(),
                    REFUSED,
                    "Failed to restore the shards of " + member + ": " + report.error));
            if (all.values().stream().allMatch(Report::done)) {
                return;
            }
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }
}
